/** The deployment that the permission matrix calls, with one caller of each kind. */
import { firstReplicaId, replicaPeerURL } from '../../../../src/cluster/replicas.ts'
import type { BindingProps } from '../../../../src/worker/binding/props.ts'
import { b64 } from '../../../harness/encoding.ts'
import { BAD_TOKEN } from '../../../harness/users.ts'
import {
  AUDIENCE,
  Deployment,
  REMOTE_ORIGIN,
  signedIn,
  uniqueName,
  withToken,
} from '../../deployment.ts'

/** The users of the default cluster that have a role for one folder. */
const GRANTS = {
  reader: ['READ', 'a'],
  writer: ['WRITE', 'a'],
  editor: ['READWRITE', 'a'],
  neighbor: ['READWRITE', 'b'],
} as const

/** How each person's request arrives through Cloudflare Access. Only the first two are users. */
export const PEOPLE = {
  accessEditor: { access: signedIn('Editor@example.com') },
  accessAdmin: { access: signedIn('admin@example.com') },
  accessUnknownUser: { access: signedIn('unknown@example.com') },
  accessNamedRoot: { access: signedIn('root') },
  accessOtherApp: { access: signedIn('admin@example.com', 'other') },
  accessOtherSite: { access: signedIn('admin@example.com'), origin: 'https://evil.example' },
}
export type Person = keyof typeof PEOPLE

export const HTTP_CALLERS = [
  'anonymous',
  'badToken',
  'noRole',
  ...(Object.keys(GRANTS) as (keyof typeof GRANTS)[]),
  // The default cluster's user `root`, and another user with the root role.
  'root',
  'admin',
  'tenantRoot',
  // API keys of `editor` and `root`, a revoked one of `admin`, and one that is newer than the log.
  'editorKey',
  'rootKey',
  'revokedKey',
  'forgedKey',
  // Sends the deployment's root password.
  'owner',
  ...(Object.keys(PEOPLE) as Person[]),
] as const

export const BINDINGS = {
  anonymousBinding: {},
  editorBinding: { user: 'editor' },
  rootBinding: { user: 'root' },
  readOnlyBinding: { user: 'root', readOnly: true },
  prefixedBinding: { user: 'root', prefix: 'a/' },
  neighborBinding: { user: 'root', prefix: 'b/' },
} as const satisfies Record<string, BindingProps>

export type HttpCaller = (typeof HTTP_CALLERS)[number]
export type Caller = HttpCaller | keyof typeof BINDINGS

/** The lease of the leader of the election `a/vote`. */
export const LEASE = 1
export const REPLICA_ID = String(firstReplicaId('oc'))
const PASSWORD = 'password'
const OWNER = `Basic ${b64(`root:${PASSWORD}`)}`

export interface World {
  readonly deployment: Deployment
  /** The name of the second cluster. */
  readonly tenant: string
  /** The key of the default cluster's backup. */
  readonly backup: string
  /** Each caller's Authorization header. */
  readonly credentials: Readonly<Partial<Record<Caller, string>>>
  /** Returns a value that changes with any log entry, restart, new member or backup. */
  readonly state: () => string
}

let last: { world: World; hasPassword: boolean; initialState: string } | undefined

/** Returns a deployment in its initial state. It reuses the last one if no call has changed it. */
export async function freshWorld(hasPassword: boolean): Promise<World> {
  if (last?.hasPassword !== hasPassword || last.world.state() !== last.initialState) {
    const world = await createWorld(hasPassword)
    last = { world, hasPassword, initialState: world.state() }
  }
  return last.world
}

/** Creates a default cluster with a read replica and a backup, and a tenant's cluster. */
async function createWorld(hasPassword: boolean): Promise<World> {
  const files = new Map<string, Uint8Array<ArrayBuffer>>()
  const access = hasPassword
    ? { QUORATE_ROOT_PASSWORD: PASSWORD, QUORATE_ACCESS_AUD: AUDIENCE }
    : { QUORATE_OPEN: 'true' }
  const d = Deployment.single({ ...access, BACKUPS: bucketOf(files) }, REMOTE_ORIGIN)
  // The edge remembers that an earlier row has replaced the default cluster.
  d.ports.forget('default')
  const tenant = uniqueName()
  const owner = hasPassword ? withToken(OWNER) : {}
  const logIn = async (base: string, name: string) =>
    String((await d.ok(`${base}/v3/auth/authenticate`, { name, password: PASSWORD })).token)
  await d.ok(`/clusters/${tenant}`, {}, owner)
  if (hasPassword) await d.ok('/clusters/default', {}, owner)
  else
    for (const base of ['', `/clusters/${tenant}`]) {
      await d.ok(`${base}/v3/auth/user/add`, { name: 'root', password: PASSWORD })
      await d.ok(`${base}/v3/auth/user/grant`, { user: 'root', role: 'root' })
      await d.ok(`${base}/v3/auth/enable`)
    }
  const root = await logIn('', 'root')
  const call = (path: string, body: object) => d.ok(`/v3/${path}`, body, withToken(root))
  const credentials: Partial<Record<Caller, string>> = {
    root,
    owner: OWNER,
    badToken: BAD_TOKEN,
    forgedKey: `qk_1000000_${'0'.repeat(64)}`,
    tenantRoot: await logIn(`/clusters/${tenant}`, 'root'),
  }
  for (const name of ['noRole', 'admin', ...Object.keys(GRANTS)] as Caller[]) {
    await call('auth/user/add', { name, password: PASSWORD })
    credentials[name] = await logIn('', name)
  }
  await call('auth/user/grant', { user: 'admin', role: 'root' })
  for (const [name, [permType, folder]] of Object.entries(GRANTS)) {
    const perm = { permType, key: b64(`${folder}/`), range_end: b64(`${folder}0`) }
    await call('auth/role/add', { name })
    await call('auth/role/grant', { name, perm })
    await call('auth/user/grant', { user: name, role: name })
  }
  for (const [user, role] of [
    ['editor@example.com', 'editor'],
    ['admin@example.com', 'root'],
  ]) {
    await call('auth/user/add', { name: user, options: { no_password: true } })
    await call('auth/user/grant', { user, role })
  }
  for (const [name, user] of [
    ['editorKey', 'editor'],
    ['rootKey', 'root'],
    ['revokedKey', 'admin'],
  ] as const)
    credentials[name] = String((await call('auth/apikey/create', { name, user })).api_key)
  await call('auth/apikey/revoke', { name: 'revokedKey' })
  await call('auth/apikey/create', { name: 'spare', user: 'noRole' })
  await call('lease/grant', { ID: LEASE, TTL: 3600 })
  await call('election/campaign', { name: b64('a/vote'), lease: LEASE })
  for (const key of ['a/k', 'a0']) await call('kv/put', { key: b64(key) })
  const { key: backup } = await d.ok('/backup', {}, withToken(hasPassword ? OWNER : root))
  await call('cluster/member/add', { peerURLs: [replicaPeerURL('oc')], isLearner: true })
  d.cluster.run(1000)
  // The members' virtual time stands still while the edge waits for the replica.
  d.intercept = async (_, route) => {
    const response = await route()
    if (response.reason === 'catchingUp') d.cluster.run(1000)
    return response
  }
  const state = () => {
    const members = d.cluster.members.map(({ object, node, inspection }) => {
      const { term, lastIndex } = inspection ?? {}
      return { object, starts: node.incarnationCount, term, lastIndex }
    })
    return JSON.stringify([members, [...files.keys()]])
  }
  return { deployment: d, tenant, backup: String(backup), credentials, state }
}

function bucketOf(files: Map<string, Uint8Array<ArrayBuffer>>): R2Bucket {
  const bucket = {
    put: async (key: string, body: BodyInit) =>
      void files.set(key, new Uint8Array(await new Response(body).arrayBuffer())),
    list: async ({ prefix }: { prefix: string }) => ({
      objects: [...files.keys()].filter((key) => key.startsWith(prefix)).map((key) => ({ key })),
    }),
    head: async (key: string) => (files.has(key) ? { size: files.get(key)?.length } : null),
    async get(key: string, { range }: { range?: { offset: number; length: number } } = {}) {
      const file = files.get(key)
      const { offset, length } = range ?? { offset: 0, length: file?.length ?? 0 }
      return file === undefined ? null : new Response(file.subarray(offset, offset + length))
    },
    delete: async (key: string) => void files.delete(key),
  }
  return bucket as unknown as R2Bucket
}
