/** Valid but unusually encoded protobuf, sent to every gRPC method, harms no other client. */
import { expect, onTestFinished, test } from 'vitest'
import type { MessageName } from '../../../../src/proto/json/schema.ts'
import { start, temporaryDir, waitForUrl } from '../../../../test/harness/processes.ts'
import { SEED } from '../../../../test/harness/seed.ts'
import { etcd } from '../../../../test/proto/generated/etcd.js'
import { messageNames } from '../../../../test/proto/message-names.ts'
import { PATHS } from '../../src/grpc/dispatch.ts'
import { HEALTH } from '../../src/grpc/health.ts'
import { Client, frame } from '../client.ts'
import { Encodings, levelFor } from '../encodings.ts'

const CALLS_PER_METHOD = 24
/** These streams take many requests, so they get more calls. */
const CALLS_PER_DUPLEX = 240
const PASSWORD = 'a long password'
const key = Buffer.from('bystander')

/**
 * Methods whose request type is not named after them. A health request has one string field, like
 * UserGet's.
 */
const REQUESTS: Readonly<Record<string, string>> = {
  '/etcdserverpb.KV/RangeStream': 'Range',
  '/etcdserverpb.KV/Compact': 'Compaction',
  '/v3electionpb.Election/Observe': 'Leader',
  ...Object.fromEntries([...HEALTH.keys()].map((path) => [path, 'UserGet'])),
}
const DUPLEX = ['/etcdserverpb.Watch/Watch', '/etcdserverpb.Lease/LeaseKeepAlive']

/** Returns the path and request type of every method. */
function allMethods(): (readonly [string, MessageName])[] {
  return PATHS.map((path) => {
    const stem = REQUESTS[path] ?? path.split('/')[2]
    const name = messageNames().find((n) => n === `${stem}Request` || n === `Auth${stem}Request`)
    if (name === undefined) throw new Error(`the request type of ${path} is unknown`)
    return [path, name]
  })
}

/**
 * Creates the cluster and returns auth headers for root and for a user who can read and write
 * `fuzz/`.
 */
async function createUsers(url: string) {
  const post = async (path: string, body: object, authorization: string) => {
    const init = { method: 'POST', headers: { authorization }, body: JSON.stringify(body) }
    const response = await fetch(`${url}${path}`, init)
    expect([path, response.status]).toEqual([path, 200])
    return (await response.json()) as { token: string }
  }
  const logIn = (name: string) => post('/v3/auth/authenticate', { name, password: PASSWORD }, '')
  await post('/clusters/default', {}, `Basic ${btoa(`root:${PASSWORD}`)}`)
  const { token } = await logIn('root')
  const perm = { permType: 'READWRITE', key: btoa('fuzz/'), range_end: btoa('fuzz0') }
  await post('/v3/auth/user/add', { name: 'ann', password: PASSWORD }, token)
  await post('/v3/auth/role/add', { name: 'ann' }, token)
  await post('/v3/auth/role/grant', { name: 'ann', perm }, token)
  await post('/v3/auth/user/grant', { user: 'ann', role: 'ann' }, token)
  return { root: { token }, ann: { token: (await logIn('ann')).token } }
}

test('fuzzing affects neither the process nor another client’s calls and watch', async () => {
  const args = ['--port', '0', '--data-dir', temporaryDir(onTestFinished), '--members', '1']
  const started = start(args, { direct: true, env: { QUORATE_ROOT_PASSWORD: PASSWORD } })
  const url = await waitForUrl(started)
  const { root, ann } = await createUsers(url)
  const [bystander, attacker] = [new Client(url), new Client(url)]
  onTestFinished(() => {
    bystander.close()
    attacker.close()
  })
  const watch = bystander.open('/etcdserverpb.Watch/Watch', root)
  watch.send(etcd.WatchRequest.encode({ createRequest: { key } }).finish())
  await watch.waitForMessages(1)

  const encodings = new Encodings(SEED)
  for (const [i, [path, name]] of allMethods().entries()) {
    const isDuplex = DUPLEX.includes(path)
    const calls = Array.from(
      { length: isDuplex ? CALLS_PER_DUPLEX : CALLS_PER_METHOD },
      async (_, n) => {
        // Locks and observers may wait forever.
        const call = attacker.open(path, { ...ann, 'grpc-timeout': '1S' })
        const requests = Array.from({ length: isDuplex && n % 4 === 0 ? 8 : 1 }, () =>
          frame(encodings.message(name, levelFor(n))),
        )
        call.stream.end(Buffer.concat(requests))
        return { ...(await call.ended), n }
      },
    )
    const broken = (await Promise.all(calls)).filter(
      ({ code, text }) => code < 0 || text.includes('internal error'),
    )
    expect([path, broken]).toEqual([path, []])
    const put = etcd.PutRequest.encode({ key }).finish()
    expect(await bystander.call('/etcdserverpb.KV/Put', put, root), path).toMatchObject({ code: 0 })
    await Promise.race([watch.waitForMessages(i + 2), watch.ended])
    const { events } = etcd.WatchResponse.decode(watch.messages[i + 1] ?? Buffer.alloc(0))
    expect([path, events.map(({ kv }) => Number(kv?.version))]).toEqual([path, [i + 1]])
  }
  expect(started.child.exitCode).toBeNull()
  expect(started.output()).not.toMatch(
    /internal error|can no longer serve the next page|snapshot has expired/,
  )
})
