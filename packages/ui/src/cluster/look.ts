/** Polls the status of every member while the page is visible. */
import type { Client } from '@quorate/client'
import { MemberList, Status, type StatusResponse } from '@quorate/client/rpc'
import { useEffect, useState } from 'preact/hooks'
import { repeat } from '../parts/repeat.ts'
import type { Session } from '../session.ts'
import { type Bill, Meter } from './bill.ts'
import { type Vitals, vitalsOf } from './vitals.ts'

/** The poll interval. Neither MemberList nor Status wakes a sleeping member. */
const EVERY_MS = 3000
/** A member that does not respond within this time is shown as unreachable. */
const TIMEOUT_MS = 2500
/** Metrics are polled less often, because they are much larger than a status. */
const VITALS_EVERY_MS = 9000
/** The number of polls kept for the chart, which covers five minutes. */
const KEPT = 100

/** A `joining` member has been added but has not received the data yet. */
export type State = 'leader' | 'follower' | 'learner' | 'joining' | 'unreachable'

export interface MemberLook {
  readonly id: bigint
  readonly name: string
  /** The member's region, or an empty string if it is unknown. */
  readonly region: string
  readonly isLearner: boolean
  readonly state: State
  /** Null if the member is unreachable. */
  readonly status: StatusResponse | null
  /** The latency of the status call, in milliseconds. */
  readonly tookMs: number
  /** Null if the member is unreachable or the user may not read metrics. */
  readonly vitals: Vitals | null
}

export interface Look {
  readonly atMs: number
  readonly members: readonly MemberLook[]
  /** The leader according to the highest term. Null if there is none or it is unreachable. */
  readonly leader: MemberLook | null
  readonly revision: bigint
  /** Null until there is enough data, or if the user may not read metrics. */
  readonly bill: Bill | null
}

/** The per-member state that is kept between polls. */
interface Watched {
  readonly client: Client
  vitals: Vitals | null
  /** When the metrics were last fetched, from `performance.now()`. */
  readAtMs: number
}

/** Meters outlive the view, so that switching tabs does not reset them. */
const meters = new WeakMap<Session, Meter>()

const PEER_URL = /^http:\/\/([^.:/]+)\.([a-z-]+):/

async function lookAt(session: Session, watched: Map<string, Watched>): Promise<Look> {
  const options = { timeout: TIMEOUT_MS }
  const { members } = await session.client.call(MemberList, { linearizable: false })
  const asked = members.map(async ({ ID: id, name: known, peerURLs, isLearner }) => {
    // A joining member has no name yet, so take it from the peer URL.
    const [, own = '', region = ''] = PEER_URL.exec(peerURLs[0] ?? '') ?? []
    const name = known || own
    const member = watched.get(name) ?? { client: session.member(name), vitals: null, readAtMs: 0 }
    watched.set(name, member)
    const began = performance.now()
    const isJoining = known === ''
    const status = isJoining
      ? null
      : await member.client.call(Status, {}, options).catch(() => null)
    const tookMs = performance.now() - began
    if (status === null) member.vitals = null
    else if (
      session.isRoot &&
      (member.readAtMs === 0 || began - member.readAtMs >= VITALS_EVERY_MS)
    ) {
      member.readAtMs = began
      member.vitals = await readVitals(session, name).catch(() => null)
    }
    return { id, name, region, isLearner, isJoining, status, tookMs, vitals: member.vitals }
  })
  const found = (await Promise.all(asked)).sort((a, b) => a.name.localeCompare(b.name, 'en'))
  const responses = found.flatMap(({ status }) => status ?? [])
  const newest = responses.toSorted((a, b) => Number(b.raftTerm - a.raftTerm))[0]
  const all = found.map(({ isJoining, ...member }): MemberLook => {
    const { id, isLearner, status } = member
    const role = id === newest?.leader ? 'leader' : isLearner ? 'learner' : 'follower'
    return { ...member, state: isJoining ? 'joining' : status === null ? 'unreachable' : role }
  })
  const look: Look = {
    atMs: Date.now(),
    members: all,
    leader: all.find(({ state }) => state === 'leader') ?? null,
    revision: responses.reduce((most, { header }) => max(most, header?.revision ?? 0n), 0n),
    bill: null,
  }
  const meter = meters.get(session) ?? new Meter()
  meters.set(session, meter)
  return { ...look, bill: meter.add(look) }
}

async function readVitals(session: Session, name: string): Promise<Vitals> {
  const signal = AbortSignal.timeout(TIMEOUT_MS)
  const response = await session.ask(`/members/${name}/metrics`, { signal })
  return vitalsOf(await response.text(), name)
}

function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b
}

/** Returns the recent polls, oldest first. `refresh` polls immediately. */
export function useLooks(session: Session) {
  const [looks, setLooks] = useState<readonly Look[]>([])
  const [error, setError] = useState<string | null>(null)
  const [turn, setTurn] = useState(0)
  useEffect(() => {
    const watched = new Map<string, Watched>()
    const look = async (isOver: () => boolean) => {
      const next = await lookAt(session, watched)
      if (!isOver()) setLooks((past) => [...past, next].slice(-KEPT))
    }
    const end = repeat(look, EVERY_MS, setError)
    return () => {
      end()
      for (const { client } of watched.values()) client.close()
    }
  }, [session, turn])
  return { looks, error, again: () => setTurn((done) => done + 1) }
}
