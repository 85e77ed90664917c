/** A fake Cloudflare account, with a fake wrangler and an in-process cluster. */
import '../../../../test/harness/digest.ts'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingHttpHeaders, RequestListener } from 'node:http'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { onTestFinished, vi } from 'vitest'
import { COMPILE_CACHE } from '../../../../test/harness/processes.ts'
import { Deployment, REMOTE_ORIGIN } from '../../../../test/worker/deployment.ts'
import type { Account, Binding } from './fake-wrangler.ts'

// Not a static import: this file is checked with the Workers types, and the CLI cannot be.
const cli = await vi.importActual<{
  quorate: (
    args: readonly string[],
    options?: { isTTY: boolean },
  ) => Promise<{ out: string; err: string; code: number }>
  serve: (listener: RequestListener) => Promise<string>
}>('../run.ts')
export const { serve, quorate: runCli } = cli

const resolvePath = (path: string) => fileURLToPath(new URL(path, import.meta.url).href)
export const PASSWORD = "it's $correct"
const ACCESS_LOGIN = 'https://team.cloudflareaccess.com/cdn-cgi/access/login/quorate.example'
export const MEMBERS = {
  name: 'MEMBERS',
  type: 'durable_object_namespace',
  class_name: 'QuorateMember',
}
export const SECRET = { name: 'QUORATE_ROOT_PASSWORD', type: 'secret_text' }
export const variable = (name: string, text: string): Binding => ({
  name,
  type: 'plain_text',
  text,
})
export const ENVIRONMENT = variable('QUORATE_ENVIRONMENT', 'production')
export const deployed = (...bindings: Binding[]): Account => ({
  versions: [{ bindings: [MEMBERS, ...bindings] }],
  live: [0],
})

export async function setUp(initial: Account = { versions: [], live: [] }, vars: object = {}) {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-test-'))
  const script = `#!/bin/sh\nexec '${process.execPath}' '${resolvePath('fake-wrangler.ts')}' "$@"\n`
  writeFileSync(join(dir, 'wrangler'), script, { mode: 0o700 })
  writeFileSync(join(dir, 'account.json'), JSON.stringify(initial))
  const account = (): Account => JSON.parse(readFileSync(join(dir, 'account.json'), 'utf8'))
  /** Returns the variables of the version that serves traffic. */
  const variables = () => {
    const { versions, live } = account()
    return Object.fromEntries(versions[live[0] ?? 0]?.bindings.map((b) => [b.name, b.text]) ?? [])
  }
  let deployment: Deployment | undefined
  const gate = {
    /** Stands in front of the deployment. Returns a status to reject a request with, or 0. */
    rejects: (_path: string, _headers: IncomingHttpHeaders): number | Promise<number> => 0,
    /** Whether the URL leads to a Worker other than the one that wrangler changes. */
    isOtherWorker: false,
    /** Like `rejects`, but after the request has taken effect. */
    losesResponse: (): number => 0,
    /** Whether clusters have one member, which is faster. */
    isSingle: false,
  }
  let isReachable = initial.live.length > 0
  const url = await serve(async (request, response) => {
    const [body, wasReachable] = [await text(request), isReachable]
    isReachable = true
    // A new Worker's address takes a moment to become reachable.
    if (!wasReachable) return void response.writeHead(404).end('<html>')
    const { method = '', url: path = '', headers } = request
    const status = await gate.rejects(path, headers)
    // The client retries an error page, but not an error from the API.
    const fail = (code: number) =>
      void response
        .writeHead(code, code === 302 ? { location: ACCESS_LOGIN } : {})
        .end(code === 400 ? '{"code":3,"message":"rejected"}' : '')
    if (status) return fail(status)
    deployment ??= gate.isSingle
      ? Deployment.single({ ...vars }, REMOTE_ORIGIN)
      : new Deployment({ ...vars }, REMOTE_ORIGIN)
    const { password = PASSWORD, marker }: Partial<Account> = gate.isOtherWorker ? {} : account()
    Object.assign(deployment.env, {
      QUORATE_PENDING_SETUP: variables().QUORATE_PENDING_SETUP,
      QUORATE_ROOT_PASSWORD: password,
      QUORATE_ROTATION: marker,
    })
    const init = { method, headers: headers as Record<string, string>, ...(body && { body }) }
    const upstream = await deployment.fetch(path, init)
    const lost = gate.losesResponse()
    if (lost) return fail(lost)
    response
      .writeHead(upstream.status, Object.fromEntries(upstream.headers))
      .end(await upstream.text())
  })
  const cwd = process.cwd()
  process.chdir(dir)
  const PATH = [dir, process.env.PATH].join(delimiter)
  const env = {
    ...COMPILE_CACHE,
    URL: url,
    ACCOUNT: dir,
    PATH,
    XDG_CONFIG_HOME: dir,
    QUORATE_COMMAND_TIMEOUT: '1m',
  }
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    process.chdir(cwd)
    rmSync(dir, { recursive: true })
  })
  const quorate = (...args: readonly string[]) => cli.quorate(args)
  const asRoot = (args: string) =>
    quorate(
      '--endpoints',
      url,
      '--user',
      `root:${account().password ?? PASSWORD}`,
      ...args.split(' '),
    )
  return { dir, url, account, variables, gate, quorate, asRoot }
}
