/** What a member does, platform-free, and the wire to it. */

export {
  parseDuration,
  parseRetention,
  type Retention,
  RetentionError,
} from './background/retention.ts'
export { parsePreference } from './leadership/placement.ts'
export { Member } from './member.ts'
export { parseQuota } from './proposal/quota.ts'
export type { MemberConfig } from './state.ts'
export { sizeOf } from './turn/answer.ts'
export type { WatchOptions } from './watch/streams.ts'
