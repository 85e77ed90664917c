/**
 * A retry under the same idempotency key is applied once and gets the original response, even if
 * that was an error. This holds for every kind of write and at every member, whatever happened in
 * between. kill.test.ts adds a real kill.
 */
import { beforeAll, describe, expect, test } from 'vitest'
import { newKey } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'
import { enableAuth, logIn } from '../../harness/users.ts'
import { RecordedWrites } from './recorded-writes.ts'
import { useDeployment } from './setup.ts'

const { api, cluster, overlapping } = useDeployment()
const writes = new RecordedWrites(api)

beforeAll(() => writes.record())

async function transferLeadership(): Promise<void> {
  const { leader } = await writes.asRoot('/v3/maintenance/status')
  const members = await writes.members()
  const { name } = members.find(({ ID }) => ID === leader) ?? {}
  const targetID = members.find(({ ID }) => ID !== leader)?.ID
  await writes.asRoot(`/members/${name}/v3/maintenance/transfer-leadership`, { targetID })
}

async function changePasswords(): Promise<void> {
  for (const name of ['alice', 'low', 'root'] as const) {
    const login = { name, password: 'changed' }
    await writes.asRoot('/v3/auth/user/changepw', login)
    writes.tokens[name] = (await api.ok('/v3/auth/authenticate', login)).token as string
  }
}

function crashAll(): void {
  for (const member of cluster.members) member.crash()
}

/** Writes more than the log retains, then adds m4. */
async function addMemberFromSnapshot(): Promise<void> {
  const value = b64('x'.repeat(1_000_000))
  for (let i = 0; i < 10; i++) await writes.asRoot('/v3/kv/put', { key: b64('large'), value })
  const { member } = await writes.asRoot('/v3/cluster/member/add', {
    peerURLs: ['http://m4.weur:2380'],
  })
  cluster.run(5000)
  const m4 = (await writes.members()).find(({ name }) => name === 'm4')
  expect(m4?.ID).toBe((member as { ID: string }).ID)
  expect(cluster.log).toContainEqual(expect.stringMatching(/^default\/m4\S* log info snapshot /))
}

describe.each<[string, number[], () => unknown]>([
  ['immediately', [1, 2, 3], () => {}],
  ['after a leader change', [0, 2], transferLeadership],
  ['after an auth change', [0, 3], () => writes.asRoot('/v3/auth/role/add', { name: 'later' })],
  ['after password changes', [0, 1], changePasswords],
  ['after all members crashed', [0, 2], crashAll],
  ['after a new member received a snapshot', [4], addMemberFromSnapshot],
])('%s', (_, members, between) => {
  beforeAll(async () => void (await between()), 60_000)

  test.each(members)('retries at member %i (0: any) change nothing', (number) =>
    overlapping(() => writes.expectIdempotent(api.member(number))),
  )
})

test('the roots of two clusters do not share keys', async () => {
  const prod = api.cluster('prod')
  const status = async (method: string, token?: string, key?: string) =>
    (await prod.send(method, '', undefined, token, key)).status
  const { root } = writes.tokens
  expect(await status('POST', root)).toBe(200)
  await enableAuth(prod)
  const key = newKey()
  expect(await status('DELETE', await logIn(prod, 'root'), key)).toBe(200)
  expect(await status('POST', root)).toBe(200)
  expect(await status('DELETE', root, key)).toBe(200)
  expect(await status('GET', root)).toBe(404)
})
