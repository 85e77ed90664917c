/** What the members say of themselves, again and again while somebody looks. */
import type { Client } from '@quorate/client'
import { MemberList, Status, type StatusResponse } from '@quorate/client/rpc'
import { useEffect, useState } from 'preact/hooks'
import { repeat } from '../parts/repeat.ts'
import type { Session } from '../session.ts'
import { type Bill, Meter } from './bill.ts'
import { type Vitals, vitalsOf } from './vitals.ts'

/** Milliseconds between two looks. Neither of the calls wakes a member that sleeps. */
const EVERY_MS = 3000
/** Who does not answer by then is shown as out of reach. */
const TIMEOUT_MS = 2500
/** Milliseconds between two looks at what a member counts, which is much more to send. */
const VITALS_EVERY_MS = 9000
/** Looks that are kept, to show how it goes: five minutes. */
const KEPT = 100

/** `joining`: it was added, and has not got the data yet. */
export type State = 'leader' | 'follower' | 'learner' | 'joining' | 'unreachable'

export interface MemberLook {
  readonly id: bigint
  readonly name: string
  /** Where it was placed; empty: the cluster does not say. */
  readonly region: string
  readonly isLearner: boolean
  readonly state: State
  /** Null: it does not answer. */
  readonly status: StatusResponse | null
  /** Milliseconds until it had answered. */
  readonly tookMs: number
  /** Null: it does not answer, or the user may not know. */
  readonly vitals: Vitals | null
}

export interface Look {
  readonly atMs: number
  readonly members: readonly MemberLook[]
  /** The member that leads, as those of the newest term say; null: none, or it does not answer. */
  readonly leader: MemberLook | null
  readonly revision: bigint
  /** Null: nobody can say yet, or may know. */
  readonly bill: Bill | null
}

/** A member that is looked at again and again. */
interface Watched {
  readonly client: Client
  vitals: Vitals | null
  /** When they were read, by `performance.now()`. */
  readAtMs: number
}

/** For as long as the page is open, also while another part of it is shown. */
const meters = new WeakMap<Session, Meter>()

const PEER_URL = /^http:\/\/([^.:/]+)\.([a-z-]+):/

async function lookAt(session: Session, watched: Map<string, Watched>): Promise<Look> {
  const options = { timeout: TIMEOUT_MS }
  const { members } = await session.client.call(MemberList, { linearizable: false })
  const asked = members.map(async ({ ID: id, name: known, peerURLs, isLearner }) => {
    // One that is joining has no name yet but that in its URL.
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

/** The looks of the last minutes, the newest last. `again` looks at once. */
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
