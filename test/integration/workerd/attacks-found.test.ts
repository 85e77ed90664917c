/**
 * What attackers found beside the pairs of `attacks-pairs.test.ts`, a row an attack, on the real
 * thing: names, ids, tokens, queues, answers.
 */
import { randomBytes } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { address, find, start, temporaryDir } from '../../harness/processes.ts'
import { ask, b64, LOGINS, logIn, secured, type Told } from './attacks/asking.ts'

const PASSWORD = 'the right one'
const QUOTA = 3_000_000
const cleanUps: (() => Promise<void>)[] = []
let dir = ''
let open = ''
let closed = ''
let small = ''
type Who = keyof typeof LOGINS
const tokens: Partial<Record<Who, string>> = {}

beforeAll(async () => {
  dir = temporaryDir((cleanUp) => cleanUps.push(cleanUp))
  const begin = (
    name: string,
    more: readonly string[],
    env: Record<string, string> = {},
  ): Promise<string> =>
    address(
      start(['--port', '0', '--data-dir', `${dir}/${name}`, '--members', '1', ...more], {
        direct: true,
        env,
      }),
    )
  const all = [begin('open', []), begin('closed', [], { QUORATE_ROOT_PASSWORD: PASSWORD })]
  ;[open, closed, small] = (await Promise.all([
    ...all,
    begin('small', ['--quota-backend-bytes', String(QUOTA)]),
  ])) as [string, string, string]
  await secured(open)
  for (const who of Object.keys(LOGINS) as Who[]) tokens[who] = await logIn(open, who)
}, 90_000)
afterAll(async () => {
  for (const cleanUp of cleanUps) await cleanUp()
})

const anId = (): string => randomBytes(16).toString('hex')
const root = (path: string, body: object, url = open): Promise<Told> =>
  ask(url + path, body, tokens.root)
const login = async (name: string, password: string, url = open): Promise<number> =>
  (await ask(`${url}/v3/auth/authenticate`, { name, password })).status

describe('a name is all of its characters, an invisible first one too (U+FEFF)', () => {
  const ALICE = '\ufeffalice'

  test('who may log in as alice may not log in as another of nearly that name', async () => {
    expect((await root('/v3/auth/user/add', { name: ALICE, password: 'other' })).status).toBe(200)
    expect([
      await login(ALICE, 'other'),
      await login(ALICE, LOGINS.alice),
      await login('alice', LOGINS.alice),
    ]).toEqual([200, 400, 200])
  })

  test('a role of nearly the name of root is not root’s after a restore', async () => {
    for (const [path, body] of [
      ['role/add', { name: '\ufeffroot' }],
      ['user/add', { name: 'mallory', password: 'm' }],
      ['user/grant', { user: 'mallory', role: '\ufeffroot' }],
    ] as const)
      expect((await root(`/v3/auth/${path}`, body)).status).toBe(200)
    const headers = { authorization: tokens.root ?? '' }
    const file = await (await fetch(`${open}/snapshot`, { headers })).arrayBuffer()
    const restored = await fetch(`${open}/clusters/restored/restore`, {
      method: 'POST',
      headers,
      body: file,
    })
    expect(restored.status, await restored.text()).toBe(200)
    const there = `${open}/clusters/restored`
    const { body } = await ask(`${there}/v3/auth/authenticate`, { name: 'mallory', password: 'm' })
    expect((await ask(`${there}/v3/auth/user/list`, {}, body.token as string)).status).toBe(403)
    expect(
      (await ask(`${there}/v3/kv/range`, { key: b64('secret') }, body.token as string)).status,
    ).toBe(403)
  })
})

describe('a name for a request', () => {
  test('that the root of one cluster has used is free for another owner: what is answered 200 was done', async () => {
    const prod = `${open}/clusters/prod`
    const send = (method: string, token: string | undefined, id?: string): Promise<Response> =>
      fetch(prod, {
        method,
        headers: {
          authorization: token ?? '',
          ...(id === undefined ? {} : { 'quorate-request-id': id }),
        },
      })
    expect((await send('POST', tokens.root)).status).toBe(200)
    await secured(prod)
    const id = anId()
    expect((await send('DELETE', await logIn(prod, 'root'), id)).status).toBe(200)
    expect((await send('POST', tokens.root)).status).toBe(200)
    expect((await send('DELETE', tokens.root, id)).status).toBe(200)
    expect((await send('GET', tokens.root)).status).toBe(404)
  })

  test('that nobody was refused under while auth was on is not refused once it is off', async () => {
    const off = `${open}/clusters/off`
    expect((await root('/clusters/off', {})).status).toBe(200)
    await secured(off)
    const put = (id: string): Promise<Told> =>
      ask(`${off}/v3/kv/put`, { key: b64('a') }, undefined, id)
    const id = anId()
    expect((await put(id)).status).toBe(400)
    expect((await ask(`${off}/v3/auth/disable`, {}, await logIn(off, 'root'))).status).toBe(200)
    expect((await put(id)).status).toBe(200)
  })

  test('tells that it was done, also once there is no room for more', async () => {
    const asked = [
      ['put', { key: b64('first'), value: b64('x'.repeat(200_000)) }],
      ['txn', { success: [{ request_put: { key: b64('t'), value: b64('x'.repeat(200_000)) } }] }],
    ] as const
    const ids = asked.map(anId)
    const tell = () =>
      Promise.all(
        asked.map(([path, body], i) => ask(`${small}/v3/kv/${path}`, body, undefined, ids[i])),
      )
    const told = await tell()
    expect(told.map(({ status }) => status)).toEqual([200, 200])
    for (let i = 0; ; i++) {
      const { status } = await ask(`${small}/v3/kv/put`, {
        key: b64(`${i}`),
        value: b64('x'.repeat(200_000)),
      })
      if (status !== 200) break
    }
    expect(await tell()).toEqual(told)
  })
})

/** At a closed deployment, by a name that is not this machine's. */
function outside(
  path: string,
  body: object,
  more: Record<string, string>,
): Promise<{ status: number; text: string }> {
  const text = JSON.stringify(body)
  const headers = { host: 'quorate.example', 'content-length': text.length, ...more }
  const from = more['cf-connecting-ip'] ?? '198.51.100.1'
  return new Promise((resolve, reject) => {
    const asking = request(
      closed + path,
      { method: 'POST', headers: { ...headers, 'cf-connecting-ip': from } },
      (answer) => {
        let told = ''
        answer.setEncoding('utf8').on('data', (piece: string) => (told += piece))
        answer.on('end', () => resolve({ status: answer.statusCode ?? 0, text: told }))
      },
    )
    asking.on('error', reject)
    asking.end(text)
  })
}

describe('where the deployment is closed', () => {
  let low = ''
  beforeAll(async () => {
    const owner = { authorization: `Basic ${Buffer.from(`root:${PASSWORD}`).toString('base64')}` }
    for (const name of ['default', 'prod'])
      expect((await outside(`/clusters/${name}`, {}, owner)).status).toBe(200)
    const tokenOf = async (name: string, password: string): Promise<string> =>
      (
        JSON.parse((await outside('/v3/auth/authenticate', { name, password }, {})).text) as {
          token: string
        }
      ).token
    const authorization = await tokenOf('root', PASSWORD)
    expect(
      (await outside('/v3/auth/user/add', { name: 'low', password: 'l' }, { authorization }))
        .status,
    ).toBe(200)
    low = await tokenOf('low', 'l')
  })

  test('no header of a login tells a stranger which clusters there are, nor their revisions', async () => {
    for (const more of [
      { 'quorate-min-revision': '1' },
      { 'quorate-min-revision': '1000000' },
      { 'grpc-timeout': '20m' },
      { 'grpc-metadata-hasleader': 'true' },
      { 'quorate-request-id': anId() },
      { authorization: 'abcdefghijklmnop.7' },
    ] as Record<string, string>[]) {
      const told = ['prod', 'nope'].map((name) =>
        outside(
          `/clusters/${name}/v3/auth/authenticate`,
          { name: 'nobody', password: 'x' },
          { ...more, 'cf-connecting-ip': '203.0.113.9' },
        ),
      )
      const [there, not] = await Promise.all(told)
      expect([more, there]).toEqual([more, not])
    }
  }, 30_000)

  test('who is somebody is told what he may not, however often he tries it, and may the rest', async () => {
    const headers = { authorization: low, 'cf-connecting-ip': '203.0.113.77' }
    const statuses: number[] = []
    for (let i = 0; i < 130; i++)
      statuses.push((await outside('/v3/kv/put', { key: b64('x') }, headers)).status)
    expect(new Set(statuses)).toEqual(new Set([403]))
    expect((await outside('/v3/lease/grant', { TTL: 60 }, headers)).status).toBe(200)
  })
})

test('nobody puts another out of a queue by asking, with that one’s lease, for what he may not have', async () => {
  const lock = (lease: unknown, token?: string): Promise<Told> =>
    ask(`${open}/v3/lock/lock`, { name: b64('a/lock'), lease }, token)
  const grant = async (token?: string) =>
    (await ask(`${open}/v3/lease/grant`, { TTL: 600 }, token)).body.ID
  const [alices, bobs] = [await grant(tokens.alice), await grant(tokens.bob)]
  const held = await lock(bobs, tokens.bob)
  expect(held.status).toBe(200)
  const waits = lock(alices, tokens.alice)
  await new Promise((resolve) => setTimeout(resolve, 300))
  for (const refused of await Promise.all(Array.from({ length: 150 }, () => lock(alices)))) {
    expect(refused.body.message).toBe('etcdserver: user name is empty')
  }
  // Until it is looked again.
  await Promise.race([waits, new Promise((resolve) => setTimeout(resolve, 5500))])
  expect((await ask(`${open}/v3/lock/unlock`, { key: held.body.key }, tokens.bob)).status).toBe(200)
  expect((await waits).status).toBe(200)
}, 20_000)

describe('many large answers at once take no more memory than a few', () => {
  const KEYS = 24
  const AT_ONCE = 16
  const large = (): string => `${open}/clusters/large`
  const range = { key: b64('k'), range_end: b64('l') }
  const put = { request_put: { key: b64('other'), value: b64('v') } }
  const fill = async (): Promise<void> => {
    for (let i = 0; i < KEYS; i++) {
      const { status } = await ask(`${large()}/v3/kv/put`, {
        key: b64(`k${i}`),
        value: b64('x'.repeat(1_000_000)),
      })
      expect(status).toBe(200)
    }
  }
  const proc = (): string => `/proc/${find(`${dir}/open`, 'workerd')}`
  const megabytes = (what: string): number =>
    Number(new RegExp(`${what}:\\s+(\\d+)`).exec(readFileSync(`${proc()}/status`, 'utf8'))?.[1]) /
    1024

  beforeAll(async () => {
    expect((await root('/clusters/large', {})).status).toBe(200)
    await fill()
  }, 60_000)

  test.each([
    ['transactions', 'kv/txn', { success: [{ request_range: range }] }],
    ['transactions that write, too', 'kv/txn', { success: [put, { request_range: range }] }],
    [
      'nested ones',
      'kv/txn',
      { success: [{ request_txn: { success: [put, { request_range: range }] } }] },
    ],
    ['ranges that can not be cut', 'kv/range', { ...range, min_mod_revision: '1' }],
    [
      'transactions that are larger than any',
      'kv/txn',
      { success: Array.from({ length: 128 }, () => ({ request_range: range })) },
    ],
    ['deletes that ask for what was there', 'kv/deleterange', { ...range, prev_kv: true }],
  ])(
    '%s',
    async (_, path, body) => {
      writeFileSync(`${proc()}/clear_refs`, '5') // the peak begins anew
      const before = megabytes('VmRSS')
      const told = await Promise.all(
        Array.from({ length: AT_ONCE }, () => ask(`${large()}/v3/${path}`, body)),
      )
      for (const { status } of told) expect([200, 429, 500, 503]).toContain(status)
      // One such answer peaks at some 270 MB here, member and edge together; on the platform an
      // object and an isolate have 128 MB each. How much garbage lies about differs from machine to
      // machine: 450 to 710. Without the bound it is 2,600.
      expect(megabytes('VmHWM') - before).toBeLessThan(1000)
      // Whoever was refused has gone, and what was made for him with it: the next is answered.
      const tries = async (): Promise<number> =>
        (await ask(`${large()}/v3/kv/txn`, { success: [{ request_range: range }] })).status
      await expect.poll(tries, { timeout: 30_000 }).toBe(200)
    },
    60_000,
  )

  test('puts of one key that ask for what was there', async () => {
    const value = b64('x'.repeat(1_000_000))
    expect((await ask(`${large()}/v3/kv/put`, { key: b64('one'), value })).status).toBe(200)
    writeFileSync(`${proc()}/clear_refs`, '5')
    const before = megabytes('VmRSS')
    const again = { key: b64('one'), ignore_value: true, prev_kv: true }
    const told = await Promise.all(
      Array.from({ length: 300 }, () => ask(`${large()}/v3/kv/put`, again)),
    )
    for (const { status } of told) expect([200, 429, 500, 503]).toContain(status)
    expect(megabytes('VmHWM') - before).toBeLessThan(1000)
  }, 60_000)

  test('ranges in pages, each whole or refused before it begins; small reads are answered meanwhile', async () => {
    await fill()
    writeFileSync(`${proc()}/clear_refs`, '5')
    const before = megabytes('VmRSS')
    let done = false
    const many = Promise.all(Array.from({ length: 2 * AT_ONCE }, () => readWhole(range))).finally(
      () => (done = true),
    )
    const small: number[] = []
    while (!done) small.push((await ask(`${large()}/v3/kv/range`, { key: b64('none') })).status)
    const told = await many
    expect(new Set(told)).toContain('200 whole')
    for (const one of told) expect(one).toMatch(/^200 whole|^(429|500|503) whole/)
    expect(small.filter((status) => status === 200).length).toBeGreaterThan(small.length / 2)
    expect(megabytes('VmHWM') - before).toBeLessThan(1000)
    await expect.poll(() => readWhole(range), { timeout: 30_000 }).toBe('200 whole')
  }, 120_000)

  /** The status, and whether the JSON came to its end; its memory is not this process's. */
  async function readWhole(body: object): Promise<string> {
    const answer = await fetch(`${large()}/v3/kv/range`, {
      method: 'POST',
      body: JSON.stringify(body),
    })
    let last = 0
    try {
      for await (const piece of answer.body ?? []) last = piece.at(-1) ?? last
    } catch {
      return `${answer.status} cut off`
    }
    return `${answer.status} ${last === '}'.charCodeAt(0) ? 'whole' : 'cut off'}`
  }
})
