/**
 * The record of an unfinished setup. It is a variable of the Worker, so it is created together with
 * a new Worker, every machine finds it, and no user of a cluster can write it.
 */
import { DEFAULT_CLUSTER } from '../../../../src/cluster/names.ts'
import { serviceEntry } from '../project/binding.ts'
import { usageError } from '../ranges.ts'
import type { Plan } from './plan.ts'
import { type Version, variablesOf } from './worker.ts'

export const PENDING = 'QUORATE_PENDING_SETUP'

/** After this time, a Worker may be in use, or a rollback may have brought its record back. */
const NEW_WORKER_MS = 7 * 86_400_000

export interface PendingSetup
  extends Pick<Plan, 'cluster' | 'regions' | 'replicas' | 'jurisdiction'> {
  /** The user to create. It did not exist before this setup. */
  readonly user: string
  /** Whether the role of that name did exist, so that its permissions are the owner's. */
  readonly keepsRole: boolean
  /** When this setup created the Worker, if it did, in epoch milliseconds. */
  readonly createdAt?: number
  /** Whether this setup generated the root password. */
  readonly isPasswordRandom?: boolean
}

export function pendingSetup(plan: Plan, keepsRole = false): PendingSetup {
  const { cluster, regions, replicas, jurisdiction, binding } = plan
  return { cluster, regions, replicas, jurisdiction, user: binding.props.user, keepsRole }
}

/** Returns the variable. It is encoded because wrangler may get its arguments through a shell. */
export function pendingVariable(pending: PendingSetup): Record<string, string> {
  return { [PENDING]: Buffer.from(JSON.stringify(pending)).toString('base64url') }
}

export function readPending(deployed: Version): PendingSetup | undefined {
  const text = variablesOf(deployed)[PENDING]
  if (!text) return undefined
  try {
    const pending = JSON.parse(Buffer.from(text, 'base64url').toString())
    if (typeof pending.cluster === 'string' && typeof pending.user === 'string') return pending
  } catch {
    // Reported below.
  }
  throw usageError(`the Worker's variable ${PENDING} is invalid. Delete it and try again.`)
}

/**
 * Reports whether an interrupted first deploy may start over. That finds the Worker's address and
 * sets its password again, but would drop the bindings that its owner has added.
 */
export function mayStartOver({ createdAt = 0 }: PendingSetup, { bindings }: Version): boolean {
  return (
    Date.now() - createdAt < NEW_WORKER_MS &&
    bindings.every(({ name, type }) => name === 'MEMBERS' || /^(plain|secret)_text$/.test(type))
  )
}

/** Completes a plan with the flags of the interrupted run. */
export function resumedPlan(plan: Plan, pending: PendingSetup): Plan {
  const { cluster, user } = pending
  const hasCluster = plan.globals.clusterName !== undefined || plan.cluster !== DEFAULT_CLUSTER
  const isOtherUser = plan.wantsUser && plan.binding.props.user !== user
  if (isOtherUser || (hasCluster && plan.cluster !== cluster))
    throw usageError(
      `an earlier deploy did not finish. First run this with --cluster-name ${cluster} --app-user ${user}, or delete the Worker's variable ${PENDING} to abandon that setup.`,
    )
  return {
    ...plan,
    cluster,
    binding: serviceEntry(plan.name, user, cluster),
    wantsUser: true,
    regions: plan.regions ?? pending.regions,
    replicas: plan.replicas ?? pending.replicas,
    jurisdiction: plan.jurisdiction ?? pending.jurisdiction,
  }
}
