/**
 * Replaces the default cluster with a restored one. See docs/internals/snapshots.md.
 *
 * Each attempt loads the snapshot into a generation of its own, retires the current generation, and
 * then tries to commit its generation at the arbiter. Edges learn of a generation only after it has
 * been committed. An attempt never resumes an earlier one: every step on the old generation is
 * idempotent, and the winner retires the generations of all other attempts.
 */
import type { ClusterRecord } from '../../cluster/list.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { quorate } from '../../proto/generated/member.js'
import { Method } from '../context/contract.ts'
import type { RequestContext } from '../http/request-context.ts'
import { auditOperation, describeChange } from '../logging/audit.ts'
import { defaultRecord, rememberDefaultGeneration } from '../routing/cluster-locations.ts'
import { pause } from '../transport/pause.ts'
import { type Admin, ANONYMOUS, authorizeAdmin } from './authorize.ts'
import type { ClusterSpec } from './cluster-json.ts'
import { changeList, findClusters } from './cluster-list-calls.ts'
import { type ClustersEnv, defaultClusterRecord, setUpAuth } from './cluster-provisioning.ts'
import { type GenerationObject, Survey, sendStep, sendToAll } from './old-generation.ts'

const { INSPECT, RETIRE, CLAIM, COMMIT } = quorate.member.ReplaceStep.Kind

/** The object that decides between concurrent restores. No member's name has an underscore. */
const ARBITER: GenerationObject = { name: '_generations', region: '' }
/** How long the new members may take to replicate the snapshot, in milliseconds. */
const REPLICATION_MS = 600_000
const REPLICATION_POLL_MS = 1000
/** The most generations of other attempts that one restore retires. */
const MAX_ABANDONED = 32

type Context = RequestContext<ClustersEnv>

export interface Replacement<T> {
  readonly admin: Admin
  readonly spec: ClusterSpec
  /** Whether to proceed without a majority of the old members, or without a list of clusters. */
  readonly force: boolean
  /**
   * Creates the members of the new generation. It keeps the old one's cache lifetime, if that was
   * set, because readers still have such copies. Throws the EtcdError to return to the client.
   */
  create(record: ClusterRecord, cacheLifetimeMs: number | null): Promise<T>
}

export interface Replaced<T> {
  readonly record: ClusterRecord
  readonly created: T
  readonly warnings: readonly string[]
}

/**
 * Like `authorizeAdmin`, but also works if the default cluster has no quorum to confirm that auth
 * is disabled. As in a recovery, the state of the surviving members then decides.
 */
export async function authorizeReplacement<E extends ClustersEnv>(
  context: RequestContext<E>,
): Promise<Admin | Response> {
  const admin = await authorizeAdmin('POST /restore', context)
  if (!(admin instanceof Response) || admin.status !== 503 || context.authRequired) return admin
  if ((await inspectCurrent(context, defaultRecord(context.env))).isAuthDisabled) return ANONYMOUS
  throw Errors.ownerRequired()
}

/**
 * Throws an EtcdError unless `generation` still allows an anonymous caller to replace it. Auth may
 * have been enabled during the upload. The first check may also have reached an earlier generation
 * that a forced restore left running.
 */
async function requireOpenAccess(context: Context, generation: number): Promise<void> {
  rememberDefaultGeneration(context.env, generation)
  if ((await authorizeReplacement(context)) instanceof Response) throw Errors.ownerRequired()
}

/** Finds the current generation without relying on any cache, and inspects its members. */
async function inspectCurrent(context: Context, first: ClusterRecord): Promise<Survey> {
  const [arbiter, pointers] = await Promise.all([
    sendStep(context, first, ARBITER, { kind: INSPECT }),
    sendToAll(context, first, first.initialMembers, { kind: INSPECT }),
  ])
  if (pointers.every((pointer) => pointer === null)) throw noPointerError()
  const generation = Math.max(arbiter.successor, ...pointers.map((p) => p?.successor ?? 0))
  return Survey.take(context, { ...first, generation }, { kind: INSPECT })
}

function noPointerError(): EtcdError {
  return new EtcdError(
    Code.Unavailable,
    'quorate: none of the original members of the default cluster is reachable, so clients could not find the restored cluster. Run the restore again',
  )
}

/**
 * Replaces the default cluster. Returns null if it has never been created, so that there is nothing
 * to replace. Throws the EtcdError to return to the client.
 */
export async function replaceDefault<T>(
  context: Context,
  plan: Replacement<T>,
): Promise<Replaced<T> | null> {
  const first = defaultClusterRecord(context, plan.spec)
  const old = await inspectCurrent(context, first)
  if (old.generation === 0 && old.isEmpty) return null
  const change = {
    ...describeChange(Method.RESTORE, new Uint8Array(0)),
    name: first.name,
    action: 'replace',
    ...(plan.force && { force: 'true' }),
  }
  return auditOperation(context, change, plan.admin.proof, () => replace(context, first, old, plan))
}

async function replace<T>(
  context: Context,
  first: ClusterRecord,
  old: Survey,
  { admin, force, create }: Replacement<T>,
): Promise<Replaced<T>> {
  const base = old.generation
  const oldRecord = { ...first, generation: base }
  const check = (survey: Survey) => {
    if (!force) survey.requireMajority()
    return survey.inheritedList(force)
  }
  check(old)
  const { lastClaimed: generation } = await sendStep(context, first, ARBITER, { kind: CLAIM, base })
  const record = { ...first, generation, restored: true, deploymentFormat: old.format }
  const successor = addressedTo(context, record)
  let created: T
  let retired: Survey
  try {
    created = await create(record, old.cacheLifetimeMs)
    await waitForQuorum(successor)
    await setUpAuth(successor)
    // The upload may have taken minutes. Check again, because the next step cannot be undone.
    if (admin === ANONYMOUS) await requireOpenAccess(context, base)
    const latest = await Survey.take(context, oldRecord, { kind: INSPECT }, old.objects)
    check(latest)
    // A linearizable read makes a reachable member apply every change to the list.
    if (latest.unreachable.length > 0)
      await findClusters(context, first.name).catch(ignoreEtcdError)
    throwIfCanceled(context)
    const fence = { kind: RETIRE, origin: latest.origin }
    retired = await Survey.take(context, oldRecord, fence, latest.objects)
    await changeList(successor, { kind: 'inherit', list: check(retired) }, null)
  } catch (e) {
    await discard(context, record)
    // Only the winner of a concurrent restore retires this attempt's generation.
    const wasRetired =
      e instanceof EtcdError && (e.reason === 'clusterReplacing' || e.reason === 'clusterExists')
    throw wasRetired ? Errors.restoreSuperseded() : e
  }
  const { lastDecided } = await sendStep(context, first, ARBITER, {
    kind: COMMIT,
    base,
    generation,
  }).catch(async (e: unknown) => {
    // After any other error, this generation may have been committed.
    if (e instanceof EtcdError && e.reason === 'restoreSuperseded') await discard(context, record)
    throw e
  })
  const announce = { kind: RETIRE, generation }
  const [pointers] = await Promise.all([
    sendToAll(context, first, first.initialMembers, announce),
    sendToAll(context, oldRecord, retired.objects, { ...announce, origin: retired.origin }),
  ])
  if (pointers.every((pointer) => pointer === null)) throw noPointerError()
  for (let other = lastDecided; other > Math.max(base, lastDecided - MAX_ABANDONED); other--)
    if (other !== generation) await discard(context, { ...first, generation: other })
  return { record: { ...record, ready: true }, created, warnings: warningsOf(retired) }
}

/** Returns a context whose calls go to the creator of a generation that clients cannot find yet. */
function addressedTo(context: Context, record: ClusterRecord): Context {
  const client = () => context.ports.initialMember(record, context)
  return { ...context, ports: { ...context.ports, client } }
}

/** Waits until a linearizable read succeeds, which shows that a majority has the restored data. */
async function waitForQuorum(context: Context): Promise<void> {
  const deadline = Date.now() + REPLICATION_MS
  for (;;) {
    throwIfCanceled(context)
    try {
      await findClusters(context, context.target.cluster)
      return
    } catch (e) {
      const isTransient =
        e instanceof EtcdError && e.code === Code.Unavailable && e.reason !== 'clusterReplacing'
      if (!isTransient || e.reason === 'overloaded' || Date.now() >= deadline) throw e
    }
    await pause(REPLICATION_POLL_MS)
  }
}

/** Deletes the data of a generation that was never committed, as far as its objects respond. */
async function discard(context: Context, record: ClusterRecord): Promise<void> {
  await sendToAll(context, record, record.initialMembers, { kind: RETIRE }).catch(ignoreEtcdError)
}

function throwIfCanceled({ request }: Context): void {
  if (request.signal.aborted) throw new EtcdError(Code.Canceled, 'context canceled')
}

function ignoreEtcdError(e: unknown): void {
  if (!(e instanceof EtcdError)) throw e
}

function warningsOf({ storedList, unreachable, lost }: Survey): readonly string[] {
  if (storedList === null)
    return ['The list of clusters was lost. Run "quorate rebuild" to restore the named clusters.']
  const warn = (names: readonly string[], problem: string): readonly string[] =>
    names.length === 0
      ? []
      : [
          `The old members ${names.join(', ')} ${problem}. Check the list of clusters, which may lack changes that only they had applied.`,
        ]
  return [
    ...warn(unreachable, 'were unreachable, and will erase their data when they return'),
    ...warn(lost, 'had lost their data'),
  ]
}
