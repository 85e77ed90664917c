/** Polls the status of every member while the page is visible. */
import { QuorateError } from '@quorate/client'
import { fromJSON } from '@quorate/client/internal'
import { MemberList, Status, type StatusResponse } from '@quorate/client/rpc'
import { createContext } from 'preact'
import { useContext, useEffect, useState } from 'preact/hooks'
import { parseVitals, type Vitals } from '../../../../src/base/vitals.ts'
import { replicaRegion } from '../../../../src/cluster/replicas.ts'
import { startPolling } from '../parts/polling.ts'
import { hasReason } from '../reason.ts'
import type { Session } from '../session.ts'

/** The poll interval. Neither MemberList nor Status wakes a sleeping member. */
const POLL_MS = 3000
/** How long the deployment waits for a member or a quorum. The browser's delays do not count. */
const TIMEOUT_MS = 4000
/** If the browser receives nothing in this time, the poll fails and says nothing about members. */
const BROWSER_TIMEOUT_MS = 60_000
/** Metrics are polled less often, because they are much larger than a status. */
const METRICS_POLL_MS = 9000
/** The number of polls that are kept. A banner needs all of them to agree. */
export const KEPT_POLLS = 2

/** A `joining` member has been added but has not received the data yet. */
export type State = 'leader' | 'follower' | 'learner' | 'replica' | 'joining' | 'unreachable'

export interface MemberInfo {
  readonly id: bigint
  readonly name: string
  /** The member's region, or an empty string if it is unknown. */
  readonly region: string
  readonly isLearner: boolean
  /** A read replica is a learner that is never promoted. */
  readonly isReplica: boolean
  readonly state: State
  /** Null if the member is unreachable. */
  readonly status: StatusResponse | null
  /** The latency of the status call, in milliseconds. */
  readonly latencyMs: number
  /** Null if the member is unreachable or the user may not read metrics. */
  readonly vitals: Vitals | null
  /** Why the member's status or metrics are missing, or null if no request failed. */
  readonly error: string | null
}

export interface ClusterInfo {
  readonly hasQuorum: boolean
  readonly members: readonly MemberInfo[]
  /**
   * The leader reported by the member with the highest term. Null if there is no leader or it is
   * unreachable.
   */
  readonly leader: MemberInfo | null
  readonly revision: bigint
}

/** The per-member state that is kept between polls. */
interface PolledMember {
  vitals: Vitals | null
  error: string | null
  /** When the metrics were last fetched, from `performance.now()`. */
  readAtMs: number
}

const PEER_URL = /^http:\/\/([^.:/]+)\.([a-z-]+):/

async function pollCluster(
  session: Session,
  polled: Map<string, PolledMember>,
): Promise<ClusterInfo> {
  const { members } = await session.client.call(MemberList, { linearizable: false })
  const requests = members.map(async ({ ID: id, name: memberName, peerURLs, isLearner }) => {
    // A joining member has no name yet, so take it from the peer URL.
    const [, urlName = '', region = ''] = PEER_URL.exec(peerURLs[0] ?? '') ?? []
    const name = memberName || urlName
    const member = polled.get(name) ?? {
      vitals: null,
      error: null,
      readAtMs: 0,
    }
    polled.set(name, member)
    const failed = (what: string) => (error: Error) => {
      member.error = `Cannot read the ${what} of ${name}: ${error.message}`
      return null
    }
    const startedAt = performance.now()
    const isJoining = memberName === ''
    const status = isJoining
      ? null
      : await readStatus(session, name).catch((error) => {
          if (error instanceof QuorateError) return failed('status')(error)
          throw error
        })
    const latencyMs = performance.now() - startedAt
    if (status === null) member.vitals = null
    else if (member.vitals === null || startedAt - member.readAtMs >= METRICS_POLL_MS) {
      member.readAtMs = startedAt
      member.error = null
      if (session.isRoot) member.vitals = await readVitals(session, name).catch(failed('metrics'))
    }
    const isReplica = replicaRegion({ isLearner, peerURLs }) !== null
    return {
      id,
      name,
      region,
      isLearner,
      isReplica,
      isJoining,
      status,
      latencyMs,
      vitals: member.vitals,
      error: member.error,
    }
  })
  const results = (await Promise.all(requests)).sort((a, b) => a.name.localeCompare(b.name, 'en'))
  const responses = results.flatMap(({ status }) => status ?? [])
  const newest = responses.toSorted((a, b) => Number(b.raftTerm - a.raftTerm))[0]
  const all = results.map(({ isJoining, ...member }): MemberInfo => {
    const { id, isLearner, status } = member
    const nonVoter = member.isReplica ? 'replica' : 'learner'
    const role = id === newest?.leader ? 'leader' : isLearner ? nonVoter : 'follower'
    return { ...member, state: isJoining ? 'joining' : status === null ? 'unreachable' : role }
  })
  return {
    hasQuorum: await hasQuorum(session, all),
    members: all,
    leader: all.find(({ state }) => state === 'leader') ?? null,
    revision: responses.reduce((highest, { header }) => max(highest, header?.revision ?? 0n), 0n),
  }
}

/**
 * Makes one attempt at a call. Unlike the client, it throws a QuorateError only if the deployment
 * has responded with an error.
 */
async function ask(session: Session, path: string, request: object): Promise<unknown> {
  const response = await session.request(path, {
    method: 'POST',
    body: JSON.stringify(request),
    headers: { 'grpc-timeout': `${TIMEOUT_MS}m` },
    signal: AbortSignal.timeout(BROWSER_TIMEOUT_MS),
  })
  return response.json()
}

async function readStatus(session: Session, name: string): Promise<StatusResponse> {
  return fromJSON(Status.response, await ask(session, `/members/${name}/v3/${Status.path}`, {}))
}

/**
 * Reports whether a majority of the voters has a leader. If their statuses do not show that, a
 * linearizable read decides, because members that are asleep or out of reach can still form one.
 */
async function hasQuorum(session: Session, members: readonly MemberInfo[]): Promise<boolean> {
  const voters = members.filter(({ isLearner }) => !isLearner)
  if (voters.filter(({ status }) => status?.leader).length * 2 > voters.length) return true
  try {
    await ask(session, `/v3/${MemberList.path}`, { linearizable: true })
    return true
  } catch (error) {
    if (hasReason(error, 'noLeader', 'timeout', 'deadlineExceeded')) return false
    throw error
  }
}

async function readVitals(session: Session, name: string): Promise<Vitals> {
  const signal = AbortSignal.timeout(BROWSER_TIMEOUT_MS)
  const response = await session.request(`/members/${name}/metrics`, { signal })
  return parseVitals(await response.text(), name)
}

function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b
}

/** The shell's polls, which every page shares. */
export const ClusterContext = createContext<ReturnType<typeof useClusterPolls>>({
  polls: [],
  error: null,
  refresh: () => {},
})

export function useCluster() {
  return useContext(ClusterContext)
}

/** Returns the recent polls, oldest first. `refresh` polls immediately. */
export function useClusterPolls(session: Session) {
  const [polls, setPolls] = useState<readonly ClusterInfo[]>([])
  const [error, setError] = useState<string | null>(null)
  const [generation, setGeneration] = useState(0)
  useEffect(() => {
    const polled = new Map<string, PolledMember>()
    const poll = async (isStopped: () => boolean) => {
      const next = await pollCluster(session, polled)
      if (!isStopped()) setPolls((past) => [...past, next].slice(-KEPT_POLLS))
    }
    return startPolling(poll, POLL_MS, setError)
  }, [session, generation])
  return { polls, error, refresh: () => setGeneration((done) => done + 1) }
}
