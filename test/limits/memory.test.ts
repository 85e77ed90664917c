/** Adds up the worst case of an isolate's memory. docs/internals/memory.md explains the terms. */
import { expect, test } from 'vitest'
import * as limits from '../../src/limits.ts'
import * as storeLimits from '../../src/mvcc/model/limits.ts'
import { STEPS } from '../../src/schema/index.ts'
import { testBudget } from '../worker/scope.ts'
import { BASELINE_BYTES, ISOLATE_BYTES } from './isolate.ts'

const allLimits: Readonly<Record<string, number>> = { ...limits, ...storeLimits }
type Name = keyof typeof limits | keyof typeof storeLimits

const largestResponse = limits.MAX_RESPONSE_SHARE * limits.MEMORY_BUDGET_BYTES
const largestWatchMessage = limits.MEMORY_BUDGET_BYTES / limits.WATCH_BUDGET_DIVISOR

/**
 * The memory that a member of a three-member cluster reserves even if the budget is full, so that
 * clients cannot stall replication (member/engine/working-memory.ts). No caller is admitted while
 * the budget is overdrawn.
 */
const OVERDRAFT = {
  MEMBER_OVERHEAD_BYTES: limits.MEMBER_OVERHEAD_BYTES,
  APPLY_BACKLOG_BYTES: limits.APPLY_BACKLOG_BYTES,
  UNWRITTEN_BYTES: storeLimits.UNWRITTEN_BYTES,
  // A delete takes 200 bytes beside its key, and the list is trimmed at twice its limits.
  RECENT_DELETE_BYTES: 2 * (storeLimits.RECENT_DELETE_BYTES + 200 * storeLimits.RECENT_DELETES),
  // The entry that is being applied is either a request's own data or a rollback's plan.
  MAX_ROLLBACK_BYTES: Math.max(limits.MAX_REQUEST_BYTES, limits.MAX_ROLLBACK_BYTES),
  // The saved segments hold up to two windows, and a record takes 90 bytes with its spare capacity.
  REQUEST_WINDOW_ENTRIES: 2 * limits.REQUEST_WINDOW_ENTRIES * 90,
  // A candidate keeps forwarded writes, and a leader queues appends. No member is both. The last
  // term is for all read replicas together.
  MAX_APPEND_BYTES: Math.max(
    limits.FORWARD_BYTES,
    2 * (limits.MAX_APPEND_BYTES + limits.MAX_REQUEST_BYTES) + limits.MAX_APPEND_BYTES,
  ),
} satisfies Partial<Record<Name, number>>

/** Copies that exist only during one synchronous step. An isolate runs one step at a time. */
const TRANSIENT = {
  MAX_RESPONSE_BYTES: Math.min(limits.MAX_RESPONSE_BYTES, largestResponse),
  MAX_WATCH_MESSAGE_BYTES: Math.min(limits.MAX_WATCH_MESSAGE_BYTES, largestWatchMessage),
  MAX_PEER_BYTES: limits.MAX_PEER_BYTES,
  MAX_INFLIGHT_BYTES: limits.MAX_INFLIGHT_BYTES,
  BATCH_REQUEST_BYTES: 2 * limits.BATCH_REQUEST_BYTES,
  SESSION_MESSAGE_BYTES: limits.SESSION_MESSAGE_BYTES,
  SLICE_BYTES: limits.MAX_SLICES_PER_TURN * (limits.SLICE_BYTES + limits.MAX_REQUEST_BYTES),
  FORWARD_BYTES: limits.FORWARD_BYTES,
  LOG_ROW_BYTES: limits.LOG_ROW_BYTES + limits.MAX_REQUEST_BYTES,
  SNAPSHOT_CHUNK_BYTES: 2 * (limits.SNAPSHOT_CHUNK_BYTES + limits.MAX_REQUEST_BYTES),
  // A parsed item takes about 64 bytes.
  MAX_SCHEMA_BYTES: (limits.MAX_SCHEMA_STEPS / STEPS.item) * 64 + 4 * limits.MAX_SCHEMA_BYTES,
  AUTH_ROW_BYTES: limits.AUTH_ROW_BYTES,
  MAX_CLUSTER_LIST_BYTES: limits.MAX_CLUSTER_LIST_BYTES,
  WATCH_ROW_BYTES: limits.WATCH_ROW_BYTES,
  LONG_REVISION_ROW_BYTES: storeLimits.LONG_REVISION_ROW_BYTES,
} satisfies Partial<Record<Name, number>>

/** These bound or size a part of a reservation, so the budget already includes them. */
const IN_THE_BUDGET: readonly Name[] = [
  'ADMISSION_RESPONSE_BYTES',
  'BACKUP_MEMORY_BYTES',
  'BATCH_RESPONSE_BYTES',
  'CALL_OVERHEAD_BYTES',
  'GROUP_COMMIT_BYTES',
  'KEEPALIVE_SOCKET_BYTES',
  'KEY_CACHE_BYTES',
  'LONG_RESPONSE_OVERHEAD_BYTES',
  'LONG_RESPONSE_CHUNK_BYTES',
  'MAX_BODY_BYTES',
  'MAX_JSON_BYTES',
  'MAX_PAGE_BYTES',
  'MAX_REQUEST_BYTES',
  'MAX_REVISION_MESSAGE_BYTES',
  'MAX_UNCOMMITTED_BYTES',
  'MAX_WATCH_KEY_BYTES',
  'PAGE_BYTES',
  'RESTORE_BLOCK_BYTES',
  'RESTORE_CHUNK_BYTES',
  'RESTORE_MEMORY_BYTES',
  'RESTORE_PAGE_BYTES',
  'RUNNING_CALL_BYTES',
  'SESSION_BUFFER_BYTES',
  'SESSION_BYTES',
  'SESSION_LOGIN_BYTES',
  'SESSION_CHUNK_BYTES',
  'SHORT_PAGE_BYTES',
  'SNAPSHOT_BLOB_BYTES',
  'SOCKET_IDLE_BYTES',
  'STREAM_BATCH_BYTES',
  'WATCH_BACKLOG_BYTES',
  'WATCH_BUFFER_BYTES',
  'WATCH_FRAGMENT_BYTES',
  'WATCH_OVERHEAD_BYTES',
  'WATCH_REQUEST_BYTES',
  'WATCH_STREAM_BYTES',
  'WATCH_TURN_BYTES',
]

/** Sizes of storage, of single fields and of the platform's own buffers, and thresholds. */
const NOT_HEAP: readonly Name[] = [
  'COUNTED_SPAN_BYTES',
  'DEFAULT_QUOTA_BYTES',
  'MAX_QUOTA_BYTES',
  'RESERVE_ROW_BYTES',
  'RESERVE_BASE_BYTES',
  'MAX_RESERVE_BYTES',
  'HISTORY_ROW_BYTES',
  'INLINE_VALUE_BYTES',
  'JSON_SLICE_BYTES',
  'MAX_CACHED_KEY_BYTES',
  'LOG_TAIL_BYTES',
  'LONG_RESPONSE_FROM_BYTES',
  'LONG_KEY_BYTES',
  'MAX_ATTACHMENT_BYTES',
  'MAX_PASSWORD_BYTES',
  'MAX_USER_KEY_BYTES',
  'MAX_SCHEMA_PREFIX_BYTES',
  'MAX_USER_NAME_BYTES',
  'MEMBER_CHANGE_BYTES',
  'MEMORY_BUDGET_BYTES',
  'MIN_MEMORY_BUDGET_BYTES',
  'QUOTA_REFRESH_BYTES',
  'RESTORE_MAX_BYTES',
  'SELF_HOSTED_MEMORY_BUDGET_BYTES',
  'SLEEP_BYTES',
  'SMALL_RESPONSE_BYTES',
  'STREAM_BUFFER_BYTES',
  'TWO_STATES_BYTES',
  'WATCH_ACK_BYTES',
  'WATCH_UNRESTRICTED_BYTES',
]

test('every limit in bytes is accounted for', () => {
  const counted = [...Object.keys({ ...OVERDRAFT, ...TRANSIENT }), ...IN_THE_BUDGET, ...NOT_HEAP]
  const missing = Object.keys(allLimits).filter((n) => n.endsWith('_BYTES') && !counted.includes(n))
  expect(missing, 'charge these to the budget or add them to the sum, and list them').toEqual([])
})

test('the worst case fits into an isolate', () => {
  const overdraft = Object.values(OVERDRAFT).reduce((sum, bytes) => sum + bytes)
  const transient = Math.max(...Object.values(TRANSIENT))
  const total = BASELINE_BYTES + limits.MEMORY_BUDGET_BYTES + overdraft + transient
  expect(total).toBeLessThanOrEqual(ISOLATE_BYTES)
})

test.each([limits.MIN_MEMORY_BUDGET_BYTES, limits.MEMORY_BUDGET_BYTES])(
  "the largest single reservations fit into a lone caller's share of %d bytes",
  (budget) => {
    const response = limits.RESPONSE_COPIES * limits.MAX_RESPONSE_SHARE * budget
    for (const bytes of [response, limits.RESTORE_MEMORY_BYTES, limits.BACKUP_MEMORY_BYTES]) {
      const reservation = testBudget(budget).open({ pool: 'a', name: 'ann' })
      expect(reservation.tryResize(Math.floor(bytes))).toBe(true)
    }
  },
)
