/** Tests `POST /members/<name>/recover`: authorization, the calls to members, and the response. */
import { describe, expect, it } from 'vitest'
import { quorate } from '../../../src/proto/generated/member.js'
import { fromU64 } from '../../../src/proto/int64.ts'
import { type CallResponse, type ClientCall, Method } from '../../../src/worker/context/contract.ts'
import { createAuthCluster } from '../../harness/auth-cluster.ts'
import { edge } from '../fake.ts'

const recovered: CallResponse = {
  body: quorate.member.Recovered.encode({
    cluster: fromU64(7n),
    member: fromU64(9n),
    revision: 12,
    unconfirmedEntries: 2,
    lost: ['m1'],
  }).finish(),
}
/** Returns a MEMBER_ADDRESSES response that lists `names`. */
const memberList = (...names: readonly string[]): CallResponse => ({
  body: quorate.member.MemberAddresses.encode({
    members: names.map((name) => ({ name })),
  }).finish(),
})
/** A script for a member that has no live peers. */
const soleSurvivor = ({ method }: ClientCall): CallResponse =>
  method === Method.MEMBER_ADDRESSES ? memberList('m2') : recovered
const admin = { authorization: `Basic ${btoa('root:opensesame')}` }
const AUTH_REQUIRED = { QUORATE_ROOT_PASSWORD: 'opensesame' }
const isForced = (body: Uint8Array): boolean => quorate.member.RecoverRequest.decode(body).force

describe('recover', () => {
  it('calls the member in the path and reports what may have been lost', async () => {
    const { post, calls } = edge(soleSurvivor)
    const response = await post('/clusters/shop/members/m2/recover', '')
    expect(response.status).toBe(200)
    const body = (await response.json()) as Record<string, unknown>
    expect(body).toMatchObject({
      cluster_id: '7',
      member_id: '9',
      revision: '12',
      unconfirmed_entries: '2',
      lost_members: ['m1'],
    })
    expect(body.warning).toMatch(/are lost/)
    const target = { cluster: 'shop', member: 'm2' }
    expect(calls.map((call) => [call.method, call.target])).toEqual([
      [Method.MEMBER_ADDRESSES, target],
      [Method.RECOVER, target],
    ])
    expect(isForced(calls[1]?.body ?? new Uint8Array(0))).toBe(false)
  })

  it('forwards force and the token', async () => {
    const { post, calls } = edge(soleSurvivor)
    expect(
      (await post('/members/m2/recover', { force: true }, { authorization: 'abc.1' })).status,
    ).toBe(200)
    expect(isForced(calls[0]?.body ?? new Uint8Array(0))).toBe(true)
    expect(calls[0]).toMatchObject({ token: 'abc.1' })
  })

  it.each(['{"force":1}', '{"force":true,"x":1}', '[]', '"x"', '{', '{"forced":true}'])(
    'rejects the body %s',
    async (body) => {
      const { post, calls } = edge(soleSurvivor)
      const response = await post('/members/m2/recover', body)
      expect(response.status).toBe(400)
      expect(calls).toEqual([])
    },
  )

  it('checks the other members directly, in case the member is only partitioned from them', async () => {
    const memberships = new Map([
      ['m1', ['m1', 'm2', 'm3']],
      ['m2', ['m1', 'm2', 'm3']],
    ])
    const { post, calls } = edge((call) => {
      const { member } = calls.at(-1)?.target ?? {}
      const names = memberships.get(member ?? '')
      if (call.method !== Method.MEMBER_ADDRESSES) return recovered
      return names === undefined
        ? { code: 14, message: 'etcdserver: no leader' }
        : memberList(...names)
    })
    const rejected = await post('/members/m2/recover', '')
    expect([rejected.status, await rejected.text()]).toEqual([
      400,
      expect.stringContaining(
        'quorate: cannot recover: the cluster still has a quorum (2 of 3 voters)',
      ),
    ])
    expect(calls.some(({ method }) => method === Method.RECOVER)).toBe(false)
    expect((await post('/members/m2/recover', { force: true })).status).toBe(200)
    // m1 has been removed, so the membership that it reports no longer includes it.
    memberships.set('m1', ['m2', 'm3'])
    expect((await post('/members/m2/recover', '')).status).toBe(200)
  })

  it('fails if the member does not report the membership in time', async () => {
    const timeout = { code: 14, message: 'etcdserver: request timed out' }
    const { post, calls } = edge(({ method }) =>
      method === Method.MEMBER_ADDRESSES ? timeout : recovered,
    )
    expect((await post('/members/m2/recover', '')).status).toBeGreaterThan(500)
    expect(calls.some(({ method }) => method === Method.RECOVER)).toBe(false)
  })

  it('reveals the number of live voters only to callers who may recover', async () => {
    const { cluster, root, ann } = createAuthCluster()
    // This member cannot reach a quorum to confirm credentials.
    cluster.m2.partition()
    const { post, calls } = edge(
      ({ method, body, token = '' }) =>
        cluster
          .member(calls.at(-1)?.target.member ?? '')
          .tryCall({ method, body, token }) as CallResponse,
    )
    const responseText = async (headers = {}) =>
      (await post('/members/m2/recover', '', headers)).text()
    expect(await responseText()).toContain('etcdserver: user name is empty')
    expect(await responseText({ authorization: ann.token })).toContain(
      'etcdserver: permission denied',
    )
    expect(await responseText({ authorization: root.token })).toContain(
      'still has a quorum (3 of 3 voters)',
    )
  })

  it('requires a member in the path and the POST method', async () => {
    const { post, fetch, calls } = edge(soleSurvivor)
    for (const path of ['/recover', '/clusters/shop/recover'])
      expect((await post(path)).status).toBe(404)
    expect((await fetch('/members/m2/recover')).status).toBe(501)
    expect(calls).toEqual([])
  })

  it('requires the admin password if the deployment has one', async () => {
    const { fetch, calls } = edge(soleSurvivor)
    const url = 'https://quorate.example/members/m2/recover'
    const recover = (headers: Record<string, string>) =>
      fetch(url, { method: 'POST', headers }, AUTH_REQUIRED)
    expect((await recover({})).status).toBe(401)
    expect((await recover({ authorization: `Basic ${btoa('root:wrong')}` })).status).toBe(401)
    expect(calls).toEqual([])
    expect((await recover(admin)).status).toBe(200)
    expect(calls[1]).toMatchObject({ method: Method.RECOVER, authRequired: true })
    expect(calls[1]?.token).toBeUndefined()
  })
})
