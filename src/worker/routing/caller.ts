/** The request context that routing needs in order to make a call. */
import type { MemoryEnv } from '../../durable/memory.ts'
import type { RequestScope } from '../context/context.ts'
import type { InitialMembersEnv } from './cluster-locations.ts'

/** The Worker's configuration. */
export interface MembersEnv extends InitialMembersEnv, MemoryEnv {
  readonly MEMBERS: DurableObjectNamespace
  /** The URL that reports this isolate's data center. Empty disables the lookup. */
  readonly QUORATE_TRACE_URL?: string
}

/** The part of a RequestScope that routing uses. The cron trigger has only the required fields. */
export type RoutingScope = Pick<
  RequestScope<MembersEnv>,
  'env' | 'waitUntil' | 'cf' | 'autoCreate'
> &
  Partial<RequestScope<MembersEnv>>
