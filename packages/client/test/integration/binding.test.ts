/** The client over a service binding in a real workerd: its identity and its access limits. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Miniflare } from 'miniflare'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { workerConfig, workerWithMembers } from '../../../../test/harness/miniflare.ts'
import { temporaryDir } from '../../../../test/harness/processes.ts'
import { copyOfRepository, npmBuild } from '../../../../test/harness/repository.ts'
import { compatibility } from '../../../server/src/runtime/bundle.ts'
import { connect } from '../../src/index.ts'
import {
  Authenticate,
  RoleAdd,
  RoleGrantPermission,
  UserAdd,
  UserGrantRole,
} from '../../src/rpc.ts'
import { wranglerDev } from './wrangler.ts'

const cli = join(copyOfRepository(), 'packages/cli')
const password = 'a good password'

function quorate(name: string, env: Readonly<Record<string, string>>) {
  return workerWithMembers(name, './src/worker/index.ts', env)
}

function binding(to: string, props: object) {
  return { type: 'worker', worker: to, exportName: 'QuorateBinding', props }
}

let miniflare: Miniflare
let app: string

beforeAll(async () => {
  const bindings = {
    OPEN: binding('open', {}),
    SHOP: binding('open', { prefix: 'shop/' }),
    ELSEWHERE: binding('open', { cluster: 'elsewhere' }),
    BAD_CLUSTER: binding('open', { cluster: '../default' }),
    TYPO: binding('open', { prefx: 'shop/' }),
    OTHER: binding('other', {}),
    NO_USER: binding('secured', {}),
    ANN: binding('secured', { user: 'ann' }),
    LOST: binding('secured', { user: 'ann', cluster: 'elsewhere' }),
    NO_ENTRYPOINT: { type: 'worker', worker: 'open' },
  }
  miniflare = new Miniflare({
    telemetry: { enabled: false },
    workers: [
      workerConfig('app', fileURLToPath(new URL('bound.worker.ts', import.meta.url)), bindings),
      quorate('open', { QUORATE_MEMBERS: 'm1,m2,m3', QUORATE_REGIONS: 'wnam,weur,apac' }),
      quorate('other', { QUORATE_MEMBERS: 'm1' }),
      quorate('secured', { QUORATE_MEMBERS: 'm1', QUORATE_ROOT_PASSWORD: password }),
    ],
  } as ConstructorParameters<typeof Miniflare>[0])
  app = (await miniflare.ready).origin
})
afterAll(() => miniflare.dispose())

async function callApp(path: string): Promise<unknown> {
  const response = await fetch(`${app}/${path}`)
  return response.json()
}

/** Matches the permission error that the app receives. */
const denied = (message: RegExp) => ({
  code: 'PERMISSION_DENIED',
  message: expect.stringMatching(message),
})

test('a binding works without any other configuration', async () => {
  expect(await callApp('OPEN/put/a')).toEqual({ result: 'on' })
  expect(await callApp('OPEN/txn/once')).toEqual({ result: true })
  expect(await callApp('OPEN/txn/once')).toEqual({ result: false })
  expect(await callApp('OPEN/watch/b')).toEqual({ result: '1' })
  expect(await callApp('OPEN/members')).toEqual({ result: 3 })
  expect(await callApp('OPEN/etcdLock/held')).toEqual({ result: true })
  expect(await callApp('OPEN/large/bytes')).toEqual({ result: { bytes: 3_600_000, count: 4 } })
  const many = await Promise.all(
    Array.from({ length: 30 }, (_, i) => callApp(`OPEN/put/many-${i}`)),
  )
  expect(many).toEqual(many.map(() => ({ result: 'on' })))
})

test('reads go to the nearest member if the client gives its location', async () => {
  expect(await callApp('OPEN/near/NA,EU,AS')).toEqual({ result: ['m1', 'm2', 'm3'] })
})

test('a binding that is confined to a prefix can settle a write', async () => {
  expect(await callApp('SHOP/settle/shop/settled')).toEqual({ result: [null, 'on'] })
})

test('isolates share cached values', async () => {
  // The copy is saved in the background, so on a slow machine the second isolate can miss it.
  await expect
    .poll(() => callApp('OPEN/shared/flags'))
    .toEqual({ result: expect.toBeOneOf([0, 1]) })
})

test('bindings with different props or deployments share no cached values', async () => {
  await callApp('OPEN/put/plans/a')
  expect(await callApp('OPEN/cached')).toEqual({ result: 'on' })
  expect(await callApp('OTHER/cached')).toEqual({ result: null })
  expect(await callApp('SHOP/cached')).toMatchObject({ code: 'PERMISSION_DENIED' })
  expect(await callApp('TYPO/cached')).toMatchObject({ code: 'PERMISSION_DENIED' })
  expect(await callApp('ELSEWHERE/cached')).toMatchObject({ code: 'NOT_FOUND' })
})

test('concurrent requests hold a lock one at a time', async () => {
  const results = await Promise.all(Array.from({ length: 5 }, () => callApp('OPEN/lock/l')))
  expect(results.map((response) => (response as { result: number }).result).sort()).toEqual([
    0, 1, 2, 3, 4,
  ])
})

test('a binding with a prefix cannot access other keys', async () => {
  await callApp('OPEN/put/bank/a')
  await callApp('OPEN/put/shoq')
  expect(await callApp('SHOP/put/shop/a')).toEqual({ result: 'on' })
  expect(await callApp('SHOP/all/shop/')).toEqual({ result: ['shop/a'] })
  expect(await callApp('SHOP/watch/shop/b')).toEqual({ result: '1' })
  expect(await callApp('SHOP/lock/shop/l')).toEqual({ result: 0 })
  expect(await callApp('SHOP/etcdLock/shop/m')).toEqual({ result: true })
  const outsidePrefix = denied(/can only access keys with the prefix "shop\/"/)
  for (const path of [
    ...['get/bank/a', 'get/shop', 'put/bank/b', 'delete/', 'delete/sh', 'all/', 'all/bank/'],
    ...['from/shop/a', 'from/', 'txn/bank/c', 'nested/bank/c', 'compare/bank/a'],
    ...['watch/bank/a', 'listen/bank/a', 'listen/', 'lock/bank/l', 'etcdLock/bank/l', 'members'],
  ])
    expect([path, await callApp(`SHOP/${path}`)]).toEqual([path, outsidePrefix])
  expect(await callApp('OPEN/all/bank/')).toEqual({ result: ['bank/a'] })
})

test('a response exposes no bytes of concurrent responses to other callers', async () => {
  const secret = 'a-secret-of-the-bank'
  await callApp(`OPEN/put/${secret}`)
  const others = Promise.all(Array.from({ length: 20 }, () => callApp(`OPEN/get/${secret}`)))
  const { result } = (await callApp('SHOP/memory/shop/none')) as { result: string }
  await others
  expect(result).not.toContain(secret)
})

test('a binding with a prefix cannot revoke or inspect a lease of other keys', async () => {
  const { result: others } = (await callApp('OPEN/leased/bank/l')) as { result: string }
  const { result: own } = (await callApp('SHOP/leased/shop/l')) as { result: string }
  const outsidePrefix = denied(/can only access keys with the prefix "shop\/"/)
  expect(await callApp(`SHOP/revoke/${others}`)).toEqual(outsidePrefix)
  expect(await callApp(`SHOP/keysOf/${others}`)).toEqual(outsidePrefix)
  expect(await callApp('OPEN/get/bank/l')).toEqual({ result: 'on' })
  expect(await callApp(`SHOP/keysOf/${own}`)).toEqual({ result: ['shop/l'] })
  expect(await callApp(`SHOP/revoke/${own}`)).toEqual({ result: 'revoked' })
  expect(await callApp('SHOP/get/shop/l')).toEqual({ result: null })
})

test('a binding with a prefix cannot attach keys to a foreign lease or renew it', async () => {
  const { result: foreign } = (await callApp('OPEN/leased/bank/m')) as { result: string }
  const { result: own } = (await callApp('SHOP/leased/shop/n')) as { result: string }
  const rejected = expect.stringMatching(/can only access keys with the prefix "shop\/"/)
  expect(await callApp(`SHOP/useLease/${foreign}`)).toEqual({ result: Array(7).fill(rejected) })
  expect(await callApp(`OPEN/keysOf/${foreign}`)).toEqual({ result: ['bank/m'] })
  expect(await callApp(`SHOP/useLease/${own}`)).toEqual({ result: Array(7).fill('done') })
})

test('rejects a binding without a user if the deployment requires authentication', async () => {
  const authRequired = denied(
    /this deployment requires authentication\. Set user in the binding's props/,
  )
  for (const path of ['get/a', 'put/a', 'watch/a', 'etcdLock/a', 'members'])
    expect([path, await callApp(`NO_USER/${path}`)]).toEqual([path, authRequired])
})

test('a binding with a user has that user’s permissions', async () => {
  const secured = await miniflare.getWorker('secured')
  const fetch = (url: string, init?: RequestInit) =>
    secured.fetch(url, init as never) as unknown as Promise<Response>
  const url = 'https://quorate.example.com'
  const authorization = `Basic ${btoa(`root:${password}`)}`
  const created = await fetch(`${url}/clusters/default`, {
    method: 'POST',
    headers: { authorization },
  })
  expect(created.status).toBe(200)
  expect(await callApp('ANN/get/a')).toMatchObject({ code: 'PERMISSION_DENIED' })

  const admin = connect({ url, username: 'root', password, fetch })
  await admin.call(UserAdd, { name: 'ann', password })
  await admin.call(RoleAdd, { name: 'writer' })
  const [key, range_end] = ['a', 'b'].map((text) => new TextEncoder().encode(text))
  const perm = { permType: 'READWRITE', key, range_end } as const
  await admin.call(RoleGrantPermission, { name: 'writer', perm })
  await admin.call(UserGrantRole, { user: 'ann', role: 'writer' })
  expect(await callApp('ANN/put/a')).toEqual({ result: 'on' })
  expect(await callApp('ANN/watch/a')).toEqual({ result: '1' })
  expect(await callApp('ANN/put/b')).toEqual(denied(/permission denied/))
  expect(await callApp('ANN/listen/b')).toEqual(denied(/permission denied/))

  // The props name a cluster that does not exist. Unauthenticated clients must not learn that, but
  // the binding's author needs to.
  expect(await callApp('LOST/get/a')).toMatchObject({ code: 'NOT_FOUND' })
  expect(await callApp('LOST/watch/a')).toMatchObject({ code: 'NOT_FOUND' })

  // Even with root's token, the binding acts as ann.
  const { token } = await admin.call(Authenticate, { name: 'root', password })
  expect(await callApp(`ANN/login/${token}`)).toEqual({ result: 'etcdserver: permission denied' })
})

test('a Worker cannot forge its identity or permissions over a binding', async () => {
  expect(await callApp('NO_USER/forged')).toEqual({
    result: Array.from({ length: 8 }, () => ({
      code: 7,
      text: expect.stringMatching(/Set user in the binding's props/),
      reason: 'forbidden',
      unknown: false,
    })),
  })
  const rejection = (code: number) => ({
    code,
    text: expect.any(String),
    reason: expect.any(String),
    unknown: false,
  })
  const { result } = (await callApp('SHOP/forged')) as { result: unknown[] }
  expect(result).toEqual([7, 3, 3, 3, 13, 12, 12, 7].map(rejection))
})

test('a misconfigured binding reports what is wrong', async () => {
  expect(await callApp('BAD_CLUSTER/get/a')).toEqual(denied(/cluster must be/))
  for (const path of ['get/a', 'watch/a'])
    expect(await callApp(`TYPO/${path}`)).toEqual(denied(/unknown field "prefx"/))
  expect(await callApp('ELSEWHERE/get/a')).toMatchObject({ code: 'NOT_FOUND' })
  expect(await callApp('NO_ENTRYPOINT/get/a')).toEqual({
    code: 'UNIMPLEMENTED',
    message: 'the binding needs the entrypoint QuorateBinding',
  })
})

test('works under wrangler dev with two configuration files', async () => {
  const dir = temporaryDir((cleanUp) => onTestFinished(cleanUp))
  const config = join(dir, 'wrangler.toml')
  const text = `name = "app"
main = ${JSON.stringify(fileURLToPath(new URL('bound.worker.ts', import.meta.url)))}
compatibility_date = "${compatibility().date}"

[[services]]
binding = "QUORATE"
service = "quorate"
entrypoint = "QuorateBinding"
props = { prefix = "app/" }
`
  writeFileSync(config, text)
  npmBuild(cli)
  const url = await wranglerDev(config, join(cli, 'dist/worker/wrangler.toml'))
  const responses = await Promise.all(
    ['put/app/a', 'watch/app/b', 'put/a'].map(async (path) =>
      (await fetch(`${url}/QUORATE/${path}`)).json(),
    ),
  )
  expect(responses).toEqual([
    { result: 'on' },
    { result: '1' },
    denied(/can only access keys with the prefix "app\/"/),
  ])
})
