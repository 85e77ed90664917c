/** No client can make the port exceed a limit at which the cluster closes a shared session. */
import { expect, onTestFinished, test } from 'vitest'
import { SESSION_CALLS, SESSION_LOGINS, SESSION_MESSAGE_BYTES } from '../../../src/limits.ts'
import { Cluster } from '../src/cluster.ts'
import { type Caller, type Listener, Session } from '../src/session.ts'
import { Link } from '../src/upstream.ts'
import { fakeCluster, fakePort } from './fake.ts'

const CLIENT = { address: '192.0.2.1', network: '192.0.2.1' }
const DEAF: Listener = { onMessage() {}, onEnd() {}, onCut() {}, onFailure() {} }
const LAST = 99
const callerOf = (token = ''): Caller => ({ client: CLIENT, token: () => token })

async function linked() {
  const fake = await fakeCluster()
  return { ...fake, link: new Link({ url: fake.url }) }
}

/** Each runs within one turn of the event loop, as the frames of one TCP read do. */
const FLOODS: Record<string, (session: Session) => void> = {
  'calls that are cancelled at once': (session) => {
    for (let i = 0; i < 3 * SESSION_CALLS; i++) session.cancel(session.call({}, callerOf(), DEAF))
  },
  'calls that replace cancelled ones': (session) => {
    const ids = Array.from({ length: 3000 }, () => session.call({}, callerOf(), DEAF))
    session.request(1, new Uint8Array(4 * 2 ** 20), false)
    for (const id of ids) {
      session.cancel(id)
      session.call({}, callerOf(), DEAF)
    }
  },
  'many tokens': (session) => {
    for (let i = 0; i < 3 * SESSION_LOGINS; i++)
      session.call({ request: Buffer.from(`t${i}`) }, callerOf(`t${i}`), DEAF)
  },
  'long tokens': (session) => {
    for (let i = 0; i < 200; i++) session.call({}, callerOf(`${i}`.padEnd(30_000, 'ÿ')), DEAF)
  },
  'resumed observers of large values': (session) => {
    for (let i = 0; i < 10; i++) session.call({ told: new Uint8Array(2 ** 20) }, callerOf(), DEAF)
  },
}

test.each(Object.entries(FLOODS))('%s stay within the limits', async (_, flood) => {
  const { link, calls, messages, until } = await linked()
  const session = await Session.open(link, '', () => {})
  onTestFinished(() => session.close())
  flood(session)
  session.call({ timeoutMs: LAST }, callerOf(), DEAF)
  await until(() => calls.find(({ timeoutMs }) => timeoutMs === LAST))
  const open = new Set<unknown>()
  for (const { bytes, logins, calls, cancels } of messages) {
    expect(bytes).toBeLessThanOrEqual(SESSION_MESSAGE_BYTES)
    expect(logins?.filter(({ login }) => Number(login) >= SESSION_LOGINS)).toEqual([])
    for (const { id } of calls ?? []) open.add(id)
    expect(open.size).toBeLessThanOrEqual(SESSION_CALLS)
    for (const id of cancels ?? []) open.delete(id)
  }
  // A reused login number never gives a call another caller's token.
  const mixedUp = calls.filter(({ request: r, identity }) => r && `${r}` !== identity?.token)
  expect(mixedUp).toEqual([])
})

test('callers that wait for a session do not all get the same one', async () => {
  const { link, calls, until } = await linked()
  const cluster = new Cluster(link)
  onTestFinished(() => cluster.close())
  const wish = { giveUpAt: Number.POSITIVE_INFINITY, signal: new AbortController().signal }
  const count = SESSION_CALLS + 1
  for (let i = 0; i < count; i++)
    void cluster.withSession(callerOf(), wish, (session) => session.call({}, callerOf(), DEAF))
  await until(() => calls[count - 1])
  expect(new Set(calls.map(({ socket }) => socket)).size).toBe(2)
})

test('a timeout beyond 32 bits does not wrap around', async () => {
  const { client, calls, until } = await fakePort()
  void client().call('/etcdserverpb.KV/Range', Buffer.alloc(0), { 'grpc-timeout': '4294968S' })
  expect((await until(() => calls[0])).timeoutMs).toBe(2 ** 31 - 1)
})
