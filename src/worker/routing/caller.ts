/** A request, as its calls to members see it. */
import type { SharedTimers } from '../context/shared-timers.ts'
import type { Trace } from '../context/trace.ts'
import type { FoundersEnv } from './cluster-locations.ts'

/** The Worker's configuration. */
export interface MembersEnv extends FoundersEnv {
  readonly MEMBERS: DurableObjectNamespace
}

/** What a request lends to its calls. */
export interface Caller {
  readonly env: MembersEnv
  waitUntil(promise: Promise<unknown>): void
  /** Aborted when the caller is gone. */
  readonly signal?: AbortSignal | undefined
  /** `request.cf`, unread. */
  readonly cf: unknown
  /**
   * The request came by a loopback name, and no password is set. That is a developer's machine,
   * where the default cluster is made without asking.
   */
  readonly loopback: boolean
  /**
   * False for a binding, whose props name the cluster: also where strangers may not call, it hears
   * whether there is one.
   */
  readonly isStranger?: boolean
  /** Notes the times of its calls. */
  readonly trace?: Trace
  /** The caller's network; null or absent: unknown. */
  readonly network?: string | null
  /** Of a caller with many calls (a session). */
  readonly timers?: SharedTimers | undefined
  /** The request sends a list of calls to a member: one of the platform's subrequests. */
  onList?(): void
}
