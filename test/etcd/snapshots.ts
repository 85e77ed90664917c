/**
 * Usage: node test/etcd/snapshots.ts ETCD ETCDUTL [--seed S] [--steps N]
 *
 * Tests snapshot compatibility in both directions. The test fills a Quorate cluster with random
 * writes, verifies and restores its snapshot with etcdutl, and starts etcd on the result. Both
 * clusters must have the same keys at every revision, and the same history, leases, alarms, users,
 * roles, passwords and HashKV. The test then does the same from etcd to Quorate and from Quorate to
 * Quorate. The last line of output is "N passed, N failed".
 */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { readSnapshotStatus } from '../../src/backup/status.ts'
import { freePorts } from '../harness/ports.ts'
import { callApi, canon, createRandom, type Json } from './compare.ts'
import { Servers } from './servers.ts'

const { values, positionals } = parseArgs({
  options: { steps: { type: 'string', default: '400' }, seed: { type: 'string', default: '1' } },
  allowPositionals: true,
})
const [etcdBinary = '', etcdutl = ''] = positionals
const MAX_REPORTED = 5
/** The size of the checksum at the end of a snapshot. */
const CHECKSUM_BYTES = 32
const SAMPLES = 12
const tempDir = mkdtempSync(join(tmpdir(), 'quorate-snapshots-'))
const servers = new Servers(etcdBinary)
const { int, chance, pick, maybe, bytes } = createRandom(Number(values.seed))
let passed = 0
let failed = 0

function check(label: string, ok: boolean, detail = ''): void {
  if (ok) passed++
  else if (++failed <= MAX_REPORTED) console.log(`FAILED ${label} (seed ${values.seed}) ${detail}`)
}

const ALL = { key: bytes(0), range_end: bytes(0) }
const key = (): string => bytes(97 + int(20), ...(chance(50) ? [97 + int(9)] : []))
const value = (): string =>
  Buffer.alloc(chance(5) ? int(300_000) : int(300), int(256)).toString('base64')

/** Makes random sequential writes of every kind. */
async function fill(url: string, steps: number): Promise<void> {
  const leases: string[] = []
  for (let i = 0; i < 4; i++) {
    const id = pick(
      String(1 + int(1_000_000)),
      '0',
      `${2n ** 62n + BigInt(int(1000))}`,
      `-${1 + int(1000)}`,
    )
    const { ID } = await callApi(url, '/v3/lease/grant', {
      ID: id,
      TTL: String(3600 + int(1000)),
      quorate_fixed: i % 2 === 0,
    })
    if (typeof ID === 'string') leases.push(ID)
  }
  const lease = (): Json => maybe(20, () => ({ lease: pick('0', ...leases) }))
  const put = (): Json => ({ key: key(), value: value(), ...lease() })
  let revision = 1
  for (let i = 0; i < steps; i++) {
    const kind = int(100)
    const [path, body]: [string, Json] =
      kind < 60
        ? ['/v3/kv/put', put()]
        : kind < 75
          ? [
              '/v3/kv/deleterange',
              { key: key(), ...maybe(30, () => ({ range_end: bytes(97 + int(26)) })) },
            ]
          : kind < 97
            ? [
                '/v3/kv/txn',
                {
                  success: [
                    { requestPut: { ...put(), key: bytes(97) } },
                    { requestDeleteRange: { key: bytes(98), range_end: bytes(100) } },
                    { requestPut: { ...put(), key: bytes(122, int(200)) } },
                  ],
                },
              ]
            : [
                '/v3/kv/compaction',
                {
                  revision: String(Math.max(1, revision - int(80))),
                  ...maybe(50, () => ({ physical: true })),
                },
              ]
    const { header } = await callApi(url, path, body)
    revision = Number((header as Json | undefined)?.revision ?? revision)
  }
  await callApi(url, '/v3/lease/revoke', { ID: leases.pop() ?? '0' })
  for (const name of ['root', 'ann', 'bob'])
    await callApi(url, '/v3/auth/user/add', { name, password: `pw-${name}` })
  await callApi(url, '/v3/auth/user/add', { name: 'cyd', options: { no_password: true } })
  for (const name of ['root', 'r1', 'r2']) await callApi(url, '/v3/auth/role/add', { name })
  for (const role of ['r1', 'r2']) {
    for (let i = 0; i < 3; i++) {
      const perm = {
        permType: pick('READ', 'WRITE', 'READWRITE'),
        key: key(),
        ...maybe(50, () => ({ range_end: bytes(0) })),
      }
      await callApi(url, '/v3/auth/role/grant', { name: role, perm })
    }
    await callApi(url, '/v3/auth/user/grant', { user: 'ann', role })
  }
  await callApi(url, '/v3/auth/user/grant', { user: 'root', role: 'root' })
  if (chance(50))
    await callApi(url, '/v3/maintenance/alarm', {
      action: 'ACTIVATE',
      memberID: '4711',
      alarm: 'NOSPACE',
    })
}

async function fetchRevision(url: string, token: string | null): Promise<number> {
  const { header } = await callApi(url, '/v3/kv/range', { key: bytes(0) }, token)
  return Number((header as Json).revision)
}

async function fetchCompactRevision(url: string, token: string | null): Promise<number> {
  return Number((await callApi(url, '/v3/maintenance/hashkv', {}, token)).compact_revision ?? 0)
}

/** Returns the events from revision `from` through `last`, without server-specific headers. */
async function fetchHistory(
  url: string,
  from: number,
  last: number,
  token: string | null,
): Promise<string> {
  const controller = new AbortController()
  const response = await fetch(`${url}/v3/watch`, {
    method: 'POST',
    body: JSON.stringify({
      create_request: { ...ALL, start_revision: String(from), prev_kv: true },
    }),
    headers: token === null ? {} : { authorization: token },
    signal: controller.signal,
  })
  const events: unknown[] = []
  let text = ''
  const decoder = new TextDecoder()
  for await (const chunk of response.body ?? []) {
    text += decoder.decode(chunk, { stream: true })
    const lines = text.split('\n')
    text = lines.pop() ?? ''
    for (const line of lines) events.push(...((JSON.parse(line).result?.events as unknown[]) ?? []))
    const newest = events.at(-1) as { kv: { mod_revision: string } } | undefined
    if (newest !== undefined && Number(newest.kv.mod_revision) >= last) break
  }
  controller.abort()
  return canon(events)
}

/** Returns the highest mod revision of any key, or 0 if there are no keys. */
async function fetchMaxModRevision(url: string, token: string | null): Promise<number> {
  const { kvs } = await callApi(
    url,
    '/v3/kv/range',
    { ...ALL, sort_target: 'MOD', sort_order: 'DESCEND', limit: '1' },
    token,
  )
  return Number((kvs as Json[] | undefined)?.[0]?.mod_revision ?? 0)
}

/** Checks that two clusters return the same responses. */
async function checkSameState(
  label: string,
  a: string,
  b: string,
  tokens: readonly [string | null, string | null],
): Promise<void> {
  const compareCall = async (
    path: string,
    body: Json,
    project: (json: Json) => unknown = (json) => json,
  ): Promise<Json> => {
    const [left, right] = [
      await callApi(a, path, body, tokens[0]),
      await callApi(b, path, body, tokens[1]),
    ]
    const [first, second] = [canon(project(left)), canon(project(right))]
    check(
      `${label}: ${path} ${canon(body)}`,
      first === second,
      `\n  ${first.slice(0, 300)}\n  ${second.slice(0, 300)}`,
    )
    return left
  }
  const [revision, compacted] = [
    await fetchRevision(a, tokens[0]),
    await fetchCompactRevision(a, tokens[0]),
  ]
  const sample = new Set([revision, Math.max(1, compacted), 0])
  while (sample.size < Math.min(SAMPLES, revision - compacted))
    sample.add(compacted + int(revision - compacted))
  for (const at of sample) {
    // Until it restarts, etcd returns a cached hash for the revision that it last compacted.
    if (at !== compacted) await compareCall('/v3/maintenance/hashkv', { revision: String(at) })
    await compareCall('/v3/kv/range', { ...ALL, revision: String(at) })
  }
  await compareCall('/v3/kv/range', {
    key: bytes(97),
    revision: String(Math.max(1, compacted - 1)),
  })
  const { leases = [] } = await compareCall('/v3/lease/leases', {}, ({ leases = [] }) =>
    (leases as { ID: string }[]).map(({ ID }) => ID).sort(),
  )
  for (const { ID } of leases as { ID: string }[]) {
    const stableFields = ({ grantedTTL, keys = [] }: Json): unknown => [
      grantedTTL,
      (keys as string[]).toSorted(),
    ]
    await compareCall('/v3/lease/timetolive', { ID, keys: true }, stableFields)
  }
  await compareCall('/v3/maintenance/alarm', { action: 'GET' })
  await compareCall('/v3/auth/status', {})
  for (const [list, get] of [
    ['user', 'name'],
    ['role', 'role'],
  ] as const) {
    const { [`${list}s`]: names = [] } = await compareCall(`/v3/auth/${list}/list`, {})
    check(`${label}: ${list}s exist`, (names as string[]).length > 2)
    for (const name of names as string[]) await compareCall(`/v3/auth/${list}/get`, { [get]: name })
  }
  const newest = await fetchMaxModRevision(a, tokens[0])
  if (newest > compacted) {
    const from = Math.max(1, compacted + 1)
    const [first, second] = [
      await fetchHistory(a, from, newest, tokens[0]),
      await fetchHistory(b, from, newest, tokens[1]),
    ]
    check(`${label}: history from revision ${from}`, first === second && first.length > 2)
  }
}

async function login(url: string, name: string): Promise<string | null> {
  const { token } = await callApi(url, '/v3/auth/authenticate', { name, password: `pw-${name}` })
  return typeof token === 'string' ? token : null
}

/** Checks that the users can log in, and that a wrong password is rejected. */
async function checkPasswords(label: string, url: string, names: readonly string[]): Promise<void> {
  for (const name of names) check(`${label}: ${name} logs in`, (await login(url, name)) !== null)
  check(
    `${label}: a wrong password is rejected`,
    (await callApi(url, '/v3/auth/authenticate', { name: 'ann', password: 'x' })).status === 400,
  )
}

/** Downloads a snapshot and checks the framing of the stream. */
async function fetchSnapshot(url: string, token: string | null): Promise<Buffer> {
  const headers: Record<string, string> = token === null ? {} : { authorization: token }
  const response = await fetch(`${url}/v3/maintenance/snapshot`, {
    method: 'POST',
    body: '{}',
    headers,
  })
  const lines = (await response.text())
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line).result as Json)
  const chunks = lines.map(({ blob }) => Buffer.from(String(blob ?? ''), 'base64'))
  let remaining = chunks.slice(0, -1).reduce((sum, chunk) => sum + chunk.length, 0)
  const isFramed = lines.every(({ remaining_bytes = '0', version }, i) => {
    remaining -= i < lines.length - 1 ? (chunks[i]?.length ?? 0) : 0
    return Number(remaining_bytes) === remaining && version === '3.7.0'
  })
  check(`the stream reports its remaining bytes and version`, isFramed)
  check(
    `blobs are 32 KiB`,
    chunks.slice(0, -2).every(({ length }) => length === 32_768),
  )
  return Buffer.concat(chunks)
}

/** Restores a snapshot with etcdutl and starts etcd on the result. */
async function restoreToEtcd(
  name: string,
  file: string,
  ...flags: readonly string[]
): Promise<string> {
  const status = JSON.parse(
    execFileSync(etcdutl, ['snapshot', 'status', file, '-w', 'json'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }),
  ) as Json
  check(`${name}: etcdutl reports the version`, status.version === '3.7.0', canon(status))
  const content = readFileSync(file).subarray(0, -CHECKSUM_BYTES)
  const read = async (offset: number, length: number) => content.subarray(offset, offset + length)
  const { revision, totalKeys, ...rest } = await readSnapshotStatus(read, content.length)
  const found = { ...rest, revision: Number(revision), totalKey: totalKeys }
  const expected = { ...status, totalSize: undefined }
  check(
    `${name}: Quorate reports the same status as etcdutl`,
    canon(found) === canon(expected),
    canon([found, status]),
  )
  const dir = join(tempDir, name)
  const peer = `http://127.0.0.1:${(await freePorts(1))[0]}`
  const cluster = [
    '--name',
    'default',
    '--initial-cluster',
    `default=${peer}`,
    '--initial-advertise-peer-urls',
    peer,
  ]
  execFileSync(etcdutl, ['snapshot', 'restore', file, '--data-dir', dir, ...cluster, ...flags], {
    stdio: 'ignore',
  })
  return servers.etcd(dir, peer)
}

/**
 * Restores a snapshot into a new three-member Quorate cluster. The restore succeeds only if every
 * member computes the same HashKV.
 */
async function restoreToQuorate(name: string, snapshot: Buffer, query = ''): Promise<string> {
  const url = await servers.quorate(join(tempDir, name), 3)
  const response = await fetch(`${url}/clusters/default/restore${query}`, {
    method: 'POST',
    body: new Uint8Array(snapshot),
  })
  const text = await response.text()
  check(`${name}: restored`, response.status === 200, text)
  return url
}

/** Checks that all members converge on the same hash. */
async function checkMembers(label: string, url: string, token: string | null): Promise<void> {
  const hashes = async (): Promise<string[]> =>
    Promise.all(
      ['m1', 'm2', 'm3'].map(async (name) =>
        canon(await callApi(`${url}/members/${name}`, '/v3/maintenance/hashkv', {}, token)),
      ),
    )
  let seen: string[] = []
  for (let i = 0; i < 100; i++) {
    seen = await hashes()
    if (new Set(seen).size === 1 && seen[0]?.includes('hash_revision')) break
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
  check(
    `${label}: all members have the same hash`,
    new Set(seen).size === 1 && (seen[0]?.includes('hash_revision') ?? false),
    seen.join(' '),
  )
}

function saveSnapshot(name: string, snapshot: Buffer): string {
  const file = join(tempDir, `${name}.db`)
  writeFileSync(file, snapshot)
  return file
}

try {
  const quorate = await servers.quorate(join(tempDir, 'quorate'), 3, {
    QUORATE_PASSWORD_SCHEME: 'bcrypt',
  })
  await fill(quorate, Number(values.steps))
  const fromQuorate = saveSnapshot('from-quorate', await fetchSnapshot(quorate, null))
  const restoredEtcd = await restoreToEtcd('restored-etcd', fromQuorate)
  await checkSameState('Quorate to etcd', quorate, restoredEtcd, [null, null])
  await enableAuthAndCheckPasswords('Quorate to etcd', restoredEtcd)

  await callApi(quorate, '/v3/auth/enable', {})
  const root = await login(quorate, 'root')
  const withAuth = saveSnapshot('with-auth', await fetchSnapshot(quorate, root))
  const etcdWithAuth = await restoreToEtcd('restored-etcd-auth', withAuth)
  await checkSameState('Quorate to etcd, with auth on', quorate, etcdWithAuth, [
    root,
    await login(etcdWithAuth, 'root'),
  ])
  await checkPasswords('Quorate to etcd, with auth on', etcdWithAuth, ['root', 'ann', 'bob'])

  const restoredQuorate = await restoreToQuorate(
    'restored-quorate',
    await fetchSnapshot(quorate, root),
  )
  await checkSameState('Quorate to Quorate, with auth on', quorate, restoredQuorate, [
    root,
    await login(restoredQuorate, 'root'),
  ])
  await checkMembers('Quorate to Quorate', restoredQuorate, await login(restoredQuorate, 'root'))
  await checkPasswords('Quorate to Quorate', restoredQuorate, ['root', 'ann', 'bob'])
  const put = await callApi(
    restoredQuorate,
    '/v3/kv/deleterange',
    { key: bytes(0) },
    await login(restoredQuorate, 'root'),
  )
  check('Quorate to Quorate: accepts writes', put.header !== undefined, canon(put))
  servers.end()

  const etcd = await servers.etcd(join(tempDir, 'etcd'))
  await fill(etcd, Number(values.steps))
  const fromEtcd = await fetchSnapshot(etcd, null)
  const imported = await restoreToQuorate('imported', fromEtcd)
  await checkSameState('etcd to Quorate', etcd, imported, [null, null])
  await checkMembers('etcd to Quorate', imported, null)
  const back = await restoreToEtcd(
    'back',
    saveSnapshot('back', await fetchSnapshot(imported, null)),
  )
  await checkSameState('etcd to Quorate to etcd', etcd, back, [null, null])
  await compactBoth('etcd to Quorate', etcd, imported)
  await enableAuthAndCheckPasswords('etcd to Quorate', imported)

  const bumped = await restoreToQuorate(
    'bumped',
    fromEtcd,
    '?bump-revision=1000&mark-compacted=true',
  )
  const bumpedEtcd = await restoreToEtcd(
    'bumped-etcd',
    saveSnapshot('bumped', fromEtcd),
    '--bump-revision',
    '1000',
    '--mark-compacted',
  )
  for (const [path, body] of [
    ['/v3/kv/range', ALL],
    ['/v3/kv/range', { ...ALL, revision: String((await fetchRevision(bumpedEtcd, null)) - 1) }],
    ['/v3/kv/range', { ...ALL, revision: String(await fetchRevision(bumpedEtcd, null)) }],
  ] as const) {
    const [first, second] = [
      canon(await callApi(bumped, path, body)),
      canon(await callApi(bumpedEtcd, path, body)),
    ]
    check(
      `bumped: ${canon(body)}`,
      first === second,
      `${first.slice(0, 300)}\n${second.slice(0, 300)}`,
    )
  }
  await checkMembers('bumped', bumped, null)

  const broken = Buffer.from(fromEtcd)
  broken[5000] = (broken[5000] ?? 0) ^ 1
  const empty = await servers.quorate(join(tempDir, 'nothing'), 3)
  for (const [label, file] of [
    ['a corrupt file', broken],
    ['a truncated file', fromEtcd.subarray(0, 40_000)],
    ['a file that is not a snapshot', Buffer.alloc(1024 + 32)],
  ] as const) {
    const response = await fetch(`${empty}/clusters/default/restore`, {
      method: 'POST',
      body: new Uint8Array(file),
    })
    check(
      `${label} is rejected`,
      response.status >= 400 && response.status < 600,
      `${response.status} ${await response.text()}`,
    )
  }
  const present = await fetchSnapshot(etcd, null)
  const accepted = await fetch(`${empty}/clusters/default/restore`, {
    method: 'POST',
    body: new Uint8Array(present),
  })
  check(
    'a valid snapshot is accepted after invalid ones',
    accepted.status === 200,
    await accepted.text(),
  )
  await checkSameState('after invalid snapshots', etcd, empty, [null, null])
} finally {
  servers.end()
  rmSync(tempDir, { recursive: true, force: true })
}
console.log(`${passed} passed, ${failed} failed`)
process.exitCode = failed === 0 && passed > 0 ? 0 : 1

/** Checks that further compactions have the same effect on both clusters. */
async function compactBoth(label: string, a: string, b: string): Promise<void> {
  const revision = await fetchRevision(a, null)
  for (const at of [revision - 20, revision - 1, revision]) {
    if (at <= (await fetchCompactRevision(a, null))) continue
    for (const url of [a, b])
      await callApi(url, '/v3/kv/compaction', { revision: String(at), physical: true })
    await checkSameState(`${label}, compacted at ${at}`, a, b, [null, null])
  }
}

/** Enables auth so that users can log in, then checks their passwords. */
async function enableAuthAndCheckPasswords(label: string, url: string): Promise<void> {
  await callApi(url, '/v3/auth/enable', {})
  await checkPasswords(label, url, ['root', 'ann', 'bob'])
}
