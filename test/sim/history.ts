/** The history of client operations, which check/linear.ts and check/register.ts check. */
import type { ModelOp, ModelResponse } from './model.ts'

export interface Op {
  readonly client: number
  readonly request: ModelOp
  /** The same for every attempt. Empty for reads. */
  readonly requestId: string
  readonly serializable: boolean
  readonly minRevision: number
  /**
   * Logical times of the invocation and the return. `returned` is Infinity for an unknown outcome.
   */
  readonly invoked: number
  returned: number
  /** When the first attempt was sent, in virtual milliseconds. */
  readonly startedAt?: number
  /** An 'unknown' operation may have taken effect, or may do so later. */
  outcome: 'ok' | 'rejected' | 'unknown'
  /** The response or error, or null if the outcome is unknown. */
  response: ModelResponse | null
  /** The revision in the response header. */
  revision: number
  /** Whether the response had only a header. */
  headerOnly: boolean
  /**
   * Set for a keepalive if the leader had unapplied entries meanwhile. Its header has the leader's
   * applied revision, which can then be older than an acknowledged write.
   */
  mayBeBehind?: boolean
  attempts: number
  /** The member that responded. */
  member: string
}

/** The common fields of an operation that a member started, such as a lease expiry. */
export const INTERNAL_OP = {
  client: -1,
  serializable: false,
  minRevision: 0,
  returned: Number.POSITIVE_INFINITY,
  outcome: 'unknown',
  response: null,
  revision: 0,
  headerOnly: false,
  attempts: 0,
  member: '',
} as const

export function formatOp(op: Op): string {
  const truncate = (_: string, v: unknown) =>
    typeof v === 'string' && v.length > 60 ? `${v.slice(0, 40)}…(${v.length})` : v
  const { client, requestId, invoked, returned, outcome, revision, attempts, member } = op
  const head = `client ${client} [${invoked}, ${returned}] ${outcome} at revision ${revision} by ${member || 'no member'}`
  const flags = `${op.serializable ? ' serializable' : ''}${op.minRevision > 0 ? ` min_revision ${op.minRevision}` : ''}${attempts > 1 ? ` attempts ${attempts}` : ''}`
  return `${head}${flags} ${requestId}\n    request ${JSON.stringify(op.request, truncate)}\n    response ${JSON.stringify(op.response, truncate)}`
}
