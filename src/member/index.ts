/** The public interface of the member module, which is independent of the platform. */

export { parseRetention, type Retention, RetentionError } from './background/retention.ts'
export { parseLeaderPreference } from './leadership/placement.ts'
export { Member } from './member.ts'
export { SETTINGS, type SettingName } from './settings.ts'
export type { MemberConfig } from './state.ts'
export { responseSize } from './turn/reply.ts'
export type { WatchOptions } from './watch/streams.ts'
