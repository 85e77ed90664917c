import type { quorate } from '../../proto/generated/member.js'

/** Why a member leaves: a committed entry removed it, or its cluster was deleted. */
export type RemovalReason = quorate.member.IRemoval | 'deleted'
