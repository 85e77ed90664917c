/**
 * A stub for the Worker's routes and its members, for testing the code between and around them. It
 * has one object and no replication, and stores one row per key and one per request ID. `POST /`
 * takes one of these bodies:
 *
 * - `{key}` reads.
 * - `{key, value}` writes.
 * - `{abort: true}` aborts the object once.
 * - `{poison: true}` makes the object throw on every attempt.
 */
import { DurableObject } from 'cloudflare:workers'
import { quorate } from '../../../src/proto/generated/member.js'
import type { MembersEnv } from '../../../src/worker/routing/caller.ts'
import { clusterClient } from '../../../src/worker/routing/cluster-client.ts'

const { ResponseBatch, CallBatch, Method } = quorate.member

interface Command {
  readonly key?: string
  readonly value?: string
  readonly abort?: boolean
  readonly poison?: boolean
}

/** Not RANGE, whose body the edge decodes as protobuf. The bodies here are JSON. */
const READ = Method.LEASE_LEASES

export class QuorateMember extends DurableObject {
  readonly #boot = Math.floor(Math.random() * 2 ** 31)

  constructor(ctx: DurableObjectState, env: unknown) {
    super(ctx, env as never)
    ctx.storage.sql.exec(
      'CREATE TABLE IF NOT EXISTS kv (key TEXT PRIMARY KEY, value TEXT, version INTEGER) WITHOUT ROWID',
    )
    ctx.storage.sql.exec('CREATE TABLE IF NOT EXISTS ids (id BLOB PRIMARY KEY) WITHOUT ROWID')
  }

  override async fetch(request: Request): Promise<Response> {
    const { calls } = CallBatch.decode(new Uint8Array(await request.arrayBuffer()))
    const responses = this.ctx.storage.transactionSync(() =>
      calls.map((call) => this.#respond(call)),
    )
    return new Response(
      ResponseBatch.encode({
        responses,
        leader: 'm1',
        boot: this.#boot,
      }).finish() as Uint8Array<ArrayBuffer>,
    )
  }

  #respond({ method, body, requestId, retry }: quorate.member.ICall): quorate.member.ICallResponse {
    const { sql } = this.ctx.storage
    const { key, value, abort, poison } = JSON.parse(
      new TextDecoder().decode(body ?? undefined),
    ) as Command
    if (poison) throw new Error('poison')
    if (abort && !retry) this.ctx.abort('injected fault')
    if (abort) return {}
    if (method === READ) {
      const rows = sql.exec('SELECT value, version FROM kv WHERE key = ?', key).toArray()
      return { body: new TextEncoder().encode(JSON.stringify(rows)) }
    }
    const isDuplicate =
      retry === true && sql.exec('SELECT 1 FROM ids WHERE id = ?', requestId).toArray().length > 0
    if (!isDuplicate) {
      sql.exec('INSERT INTO ids VALUES (?)', requestId)
      sql.exec(
        'INSERT INTO kv VALUES (?1, ?2, 1) ON CONFLICT DO UPDATE SET value = ?2, version = version + 1',
        key,
        value,
      )
    }
    return { body: new TextEncoder().encode('{}') }
  }
}

export default {
  async fetch(request: Request, env: MembersEnv, ctx: ExecutionContext): Promise<Response> {
    const { pathname } = new URL(request.url)
    if (pathname.endsWith('/health'))
      return Response.json({ health: 'true', path: pathname, cf: request.cf ?? null })
    const command = (await request.json()) as Command
    const caller = {
      env,
      waitUntil: ctx.waitUntil.bind(ctx),
      signal: request.signal,
      cf: undefined,
      autoCreate: true,
    }
    const client = clusterClient({ cluster: 'default', member: 'm1' }, caller)
    const body = new TextEncoder().encode(JSON.stringify(command))
    const write = command.key === undefined || command.value !== undefined
    const response = await client.call({
      method: write ? Method.PUT : READ,
      body,
      timeoutMs: 5000,
      minRevision: 0,
      ...(write ? { requestId: crypto.getRandomValues(new Uint8Array(16)) } : {}),
    })
    if (response.code)
      return Response.json({ code: response.code, message: response.message }, { status: 503 })
    return new Response(response.body as Uint8Array<ArrayBuffer>, {
      headers: { 'content-type': 'application/json' },
    })
  },
}
