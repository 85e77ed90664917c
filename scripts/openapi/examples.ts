/** Example requests for the OpenAPI document. They are run in this order against a new cluster. */
type Responses = ReadonlyMap<string, never>
type Body = object | ((responses: Responses) => object)

const b = (text: string): string => btoa(text)
const root = { name: 'root', password: 'a-long-password' }

/**
 * Request bodies, keyed by path. If an entry is a function, it builds the body from earlier
 * responses, which are untyped. The last few requests enable auth. From then on, requests need the
 * token from `/v3/auth/authenticate`.
 */
export const EXAMPLES: Readonly<Record<string, Body>> = {
  '/v3/kv/put': { key: b('flags/dark'), value: b('true') },
  '/v3/kv/range': { key: b('flags/'), range_end: b('flags0') },
  '/v3/kv/txn': {
    compare: [{ key: b('lock'), target: 'CREATE', create_revision: '0' }],
    success: [{ request_put: { key: b('lock'), value: b('me') } }],
    failure: [{ request_range: { key: b('lock') } }],
  },
  '/v3/watch': { create_request: { key: b('flags/dark'), start_revision: '1' } },
  '/v3/kv/deleterange': { key: b('lock'), prev_kv: true },
  '/v3/schema': { prefix: b('flags/') },
  '/v3/history': { key: b('flags/'), range_end: b('flags0'), limit: '10' },
  '/v3/rollback': { key: b('lock'), revision: '3', dry_run: true },
  '/v3/kv/increment': { key: b('visits'), by: '1' },
  '/v3/kv/compaction': { revision: '2' },
  '/v3/lease/grant': { TTL: '60', ID: '1234' },
  '/v3/lease/keepalive': { ID: '1234' },
  '/v3/lease/timetolive': { ID: '1234', keys: true },
  '/v3/lease/leases': {},
  '/v3/lock/lock': { name: b('cron'), lease: '1234' },
  '/v3/lock/unlock': { key: b('cron/4d2') },
  '/v3/election/campaign': { name: b('boss'), lease: '1234', value: b('me') },
  '/v3/election/leader': { name: b('boss') },
  '/v3/election/observe': { name: b('boss') },
  '/v3/election/proclaim': (responses) => ({
    leader: leaderOf(responses),
    value: b('still me'),
  }),
  '/v3/election/resign': (responses) => ({ leader: leaderOf(responses) }),
  '/v3/lease/revoke': { ID: '1234' },
  '/v3/settle': { revision: '2' },
  '/v3/settle/lifetime/get': {},
  '/v3/settle/lifetime/set': { lifetime_ms: 10000 },
  '/v3/cluster/member/list': {},
  '/v3/maintenance/status': {},
  '/v3/maintenance/alarm': { action: 'GET' },
  '/v3/maintenance/hash': {},
  '/v3/maintenance/hashkv': { revision: '0' },
  '/v3/maintenance/defragment': {},
  '/v3/maintenance/downgrade': { action: 'VALIDATE', version: '3.6' },
  '/v3/auth/role/add': { name: 'reader' },
  '/v3/auth/role/grant': {
    name: 'reader',
    perm: { permType: 'READ', key: b('flags/'), range_end: b('flags0') },
  },
  '/v3/auth/role/get': { role: 'reader' },
  '/v3/auth/role/list': {},
  '/v3/auth/user/add': root,
  '/v3/auth/user/grant': { user: 'root', role: 'root' },
  '/v3/auth/user/get': { name: 'root' },
  '/v3/auth/user/list': {},
  '/v3/auth/status': {},
  '/v3/auth/enable': {},
  '/v3/auth/authenticate': root,
  '/v3/auth/disable': {},
}

function leaderOf(responses: Responses): object {
  const { leader } = responses.get('/v3/election/campaign') as unknown as { leader: object }
  return leader
}
