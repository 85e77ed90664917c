/** `Auth/Authenticate` by the JSON API: without a token, a session may not open. */
import { Writer } from 'protobufjs/minimal.js'
import type { Client } from './client.ts'
import { refusalOf } from './refusal.ts'
import { LOGINS } from './slots.ts'
import type { Link } from './upstream.ts'
import { Fields } from './wire.ts'

const PATH = '/v3/auth/authenticate'

interface Answer {
  readonly header?: Readonly<Record<string, string>>
  readonly token?: string
}

/** ResponseHeader's fields by number. */
const HEADER = ['cluster_id', 'member_id', 'revision', 'raft_term'] as const
/** Fields of AuthenticateRequest. */
const [NAME, PASSWORD] = [1, 2]

/**
 * Returns the encoded response. Rejects with a StatusError, or with the error that kept the cluster
 * from being reached.
 */
export async function authenticate(
  link: Link,
  client: Client,
  request: Uint8Array,
  signal: AbortSignal,
): Promise<Uint8Array> {
  const fields = new Fields(request)
  const login = { name: fields.string(NAME), password: fields.string(PASSWORD) }
  const release = await LOGINS.acquire(client, signal)
  // Not aborted when the client cancels: the cluster hashes the password anyway, so the slot must
  // stay taken.
  const { status, body } = await link.post(PATH, login, client).finally(release)
  if (status !== 200) throw refusalOf(status, body)
  const { header = {}, token = '' } = JSON.parse(body) as Answer
  const writer = Writer.create().uint32(0x0a).fork()
  HEADER.forEach((field, i) => {
    writer.uint32((i + 1) << 3).uint64(header[field] ?? 0)
  })
  return writer.ldelim().uint32(0x12).string(token).finish()
}
