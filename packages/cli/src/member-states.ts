/**
 * Reads each member's state from its metrics, which it can serve by itself. This works during an
 * outage, when logging in or calling MemberList would need a quorum.
 */
import type { Command } from 'commander'
import { replicaName } from '../../../src/cluster/replicas.ts'
import { AdminError, adminRequest, clusterPath } from './admin-api.ts'
import { CommandError } from './errors.ts'
import { globalsOf } from './globals.ts'

export interface LogEnd {
  readonly term: number
  readonly index: number
}

export interface MemberState {
  readonly name: string
  /** For a member that does not respond, this is known only if it is a read replica. */
  readonly isLearner: boolean
  /** The last entry of the member's log, committed or not. Null if it did not report one. */
  readonly last: LogEnd | null
  /** The log entry that the member cannot apply, or 0 if it is not in safe mode. */
  readonly safeModeIndex: number
  /** The error from a member that has its data but cannot serve, such as after a code rollback. */
  readonly rejection?: string
}

/** The request for the list may time out on each lost member before it reaches a live one. */
const MIN_LIST_TIMEOUT_MS = 15_000

/** Returns the members, sorted by name. Throws a CommandError if none of them responds. */
export async function fetchMemberStates(command: Command): Promise<MemberState[]> {
  const globals = globalsOf(command)
  const { commandTimeout, clusterName } = globals
  const metrics = (path: string, timeout: number) =>
    adminRequest<string>(globals, `${clusterPath(clusterName)}${path}/metrics`, {
      method: 'GET',
      isText: true,
      timeout,
    })
  const read = async ([, name = '', region = '']: readonly string[]): Promise<MemberState> => {
    try {
      return parseState(name, await metrics(`/members/${name}`, commandTimeout))
    } catch (error) {
      if (!(error instanceof CommandError)) throw error
      const state = { name, isLearner: name === replicaName(region), last: null, safeModeIndex: 0 }
      const isLost = !(error instanceof AdminError) || isLostReason(error.reason)
      return isLost ? state : { ...state, rejection: error.message }
    }
  }
  const all = await metrics('', Math.max(commandTimeout, MIN_LIST_TIMEOUT_MS))
  const members = all.matchAll(/^quorate_member_region\{member="([\w-]+)",region="(.*?)"/gm)
  const states = await Promise.all([...members].map(read))
  return states.sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Reports whether an error's reason means that a member did not respond, or has lost its data. */
export function isLostReason(reason: string | null): boolean {
  return ['timeout', 'deadlineExceeded', 'uninitialized', 'stopped'].includes(reason ?? '')
}

function parseState(name: string, metrics: string): MemberState {
  const value = (metric: string) => new RegExp(`^${metric} (\\d+)`, 'm').exec(metrics)?.[1]
  const [term, index] = [value('quorate_log_last_term'), value('quorate_log_last_index')]
  return {
    name,
    isLearner: value('etcd_server_is_learner') === '1',
    last: term && index ? { term: Number(term), index: Number(index) } : null,
    safeModeIndex: Number(value('quorate_safe_mode_index') ?? 0),
  }
}
