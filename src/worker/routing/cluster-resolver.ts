/**
 * Finds the cluster for a call or a watch, and follows it if the cached location is stale: the
 * cluster may have been deleted and created again, or replaced by a restore.
 */
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, Errors, EtcdError, isLoadShedding } from '../../errors/index.ts'
import { reasonOf } from '../context/reason.ts'
import type { Call, CallResponse } from '../transport/call-batcher.ts'
import type { RoutingScope } from './caller.ts'
import { CREATION_POLL_MS, createDefaultCluster, notCreatedError } from './cluster-creation.ts'
import { type ClusterLocation, forgetLocation, knownLocation } from './cluster-locations.ts'
import { findSuccessor, knownSuccessor } from './default-generation.ts'
import { MIN_ATTEMPT_MS } from './member-call.ts'
import { remember } from './remember.ts'

/** The minimum interval between lookups of an unresponsive cluster, in milliseconds. */
const RECHECK_INTERVAL_MS = 2000

/** When each cluster's location was last looked up again in the default cluster. */
const lastRecheck = new Map<string, number>()

export interface Lookup {
  readonly cluster: string
  /** The call that needs the cluster. For a watch, it is the call that admits the caller. */
  readonly call: Call
  readonly caller: RoutingScope
  /** In milliseconds since the epoch. */
  readonly deadline: number
}

/** The list of clusters, as far as the caller may see it. */
export interface Directory {
  /** Applies the rate limit for a cluster that is not cached. */
  mayLookUp(lookup: Lookup): boolean
  /** Looks up the cluster. `stale` is a location that is known to be out of date. */
  find(lookup: Lookup, stale: ClusterLocation | null): Promise<ClusterLocation | EtcdError>
  /** Returns the response to send for `error`, which says that the cluster does not exist (yet). */
  missing(lookup: Lookup, error: CallResponse): CallResponse | Promise<CallResponse>
}

export interface Failure {
  readonly error: CallResponse
  /** Whether every voter reported that it is uninitialized. */
  readonly notCreated?: boolean | undefined
}

export type Outcome<T> = { readonly value: T } | Failure

/**
 * Runs `attempt` at the cluster's location, and again whenever its failure shows that the cluster
 * is somewhere else or has just been created. Returns the first value, or the error for the caller.
 */
export async function withCluster<T>(
  directory: Directory,
  lookup: Lookup,
  attempt: (location: ClusterLocation) => Promise<Outcome<T>>,
): Promise<Outcome<T>> {
  let next =
    knownLocation(lookup.cluster, lookup.caller.env) ??
    (directory.mayLookUp(lookup)
      ? await find(directory, lookup, null)
      : { error: Errors.tooManyAttempts().fields })
  while (!('error' in next)) {
    const outcome = await attempt(next)
    if ('value' in outcome) return outcome
    next = await afterFailure(directory, lookup, next, outcome)
  }
  return next
}

async function find(
  directory: Directory,
  lookup: Lookup,
  stale: ClusterLocation | null,
): Promise<ClusterLocation | Failure> {
  const found = await directory.find(lookup, stale)
  if (!(found instanceof EtcdError)) return found
  const { code, reason, fields } = found
  // The client's own earlier attempt may have been applied, even if the lookup fails now.
  const error =
    lookup.call.retry && code === Code.Unavailable ? { ...fields, unknown: true } : fields
  const isMissing = code === Code.NotFound || reason === 'clusterCreating'
  return { error: isMissing ? await directory.missing(lookup, error) : error }
}

/** Returns the location to try next, or the final error. */
async function afterFailure(
  directory: Directory,
  lookup: Lookup,
  location: ClusterLocation,
  { error, notCreated }: Failure,
): Promise<ClusterLocation | Failure> {
  const { cluster, caller, deadline } = lookup
  const reason = reasonOf(error)
  if (reason === 'clusterDeleted' || (notCreated && cluster !== DEFAULT_CLUSTER)) {
    forgetLocation(cluster, location)
    const next = await find(directory, lookup, location)
    if ('error' in next || next.key !== location.key) return next
    const missing = notCreated ? notCreatedError(location).fields : error
    return { error: await directory.missing(lookup, missing) }
  }
  if (reason === 'clusterReplacing') return (await findSuccessor(location, caller)) ?? { error }
  if (reason === 'memberNotFound') return knownSuccessor(location, caller) ?? { error }
  if (error.code === Code.Unavailable && !isLoadShedding(reason))
    caller.waitUntil(recheck(directory, lookup, location))
  if (!notCreated) return { error }
  // In local development, the first call creates the default cluster.
  if (!caller.autoCreate || location.key !== DEFAULT_CLUSTER)
    return { error: notCreatedError(location).fields }
  if (Date.now() + CREATION_POLL_MS >= deadline) return { error }
  const failure = await createDefaultCluster(deadline, caller)
  return failure === null ? location : { error: failure }
}

/**
 * Refreshes a cluster's cached location after a call has failed on every member. The members may be
 * gone permanently, and the name may now belong to a new cluster.
 */
async function recheck(
  directory: Directory,
  lookup: Lookup,
  location: ClusterLocation,
): Promise<void> {
  const { cluster, caller } = lookup
  const now = Date.now()
  // The members of the original default cluster are themselves the authority on its successor.
  if (location.key === DEFAULT_CLUSTER) return
  if ((lastRecheck.get(cluster) ?? 0) > now - RECHECK_INTERVAL_MS) return
  remember(lastRecheck, cluster, now)
  if (cluster === DEFAULT_CLUSTER) {
    await findSuccessor(location, caller)
    return
  }
  const found = await directory.find({ ...lookup, deadline: now + MIN_ATTEMPT_MS }, null)
  if (found instanceof EtcdError && found.code === Code.NotFound) forgetLocation(cluster, location)
}
