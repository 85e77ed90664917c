/** The state of members, read from their metrics. Reading metrics does not wake a member. */
import { expect, vi } from 'vitest'
import { WAIT_MS } from './server.ts'

export const MEMBERS = ['m1', 'm2', 'm3'] as const

export interface MemberState {
  /** Changes whenever the member restarts or is evicted. */
  readonly boot: string
  readonly awake: boolean
  readonly isLeader: boolean
  /** The value of any other series, such as `name{label="x"}`; 0 if it is absent. */
  readonly value: (series: string) => number
}

export async function readMemberState(url: string, member: string): Promise<MemberState> {
  const text = await (await fetch(`${url}/members/${member}/metrics`)).text()
  const boot = /boot="([0-9a-f]+)"/.exec(text)?.[1]
  if (boot === undefined) throw new Error(`${member} reports no boot ID: ${text}`)
  const lines = text.split('\n')
  const value = (series: string): number =>
    Number(lines.find((line) => line.startsWith(`${series} `))?.slice(series.length) ?? 0)
  return {
    boot,
    awake: !lines.includes('quorate_awake 0'),
    isLeader: value('etcd_server_is_leader') === 1,
    value,
  }
}

export function readMemberStates(url: string): Promise<MemberState[]> {
  return Promise.all(MEMBERS.map((member) => readMemberState(url, member)))
}

/**
 * Waits until the cluster sleeps because it is idle, and returns the state of its members. Members
 * also sleep when they give up looking for a leader; that does not count.
 */
export function untilAsleep(url: string): Promise<MemberState[]> {
  return vi.waitFor(
    async () => {
      const states = await readMemberStates(url)
      expect(
        states.filter(({ awake }) => awake),
        `awake in ${url}`,
      ).toEqual([])
      expect(
        states.filter(({ isLeader }) => isLeader),
        `leaders of ${url}`,
      ).toHaveLength(1)
      return states
    },
    { timeout: WAIT_MS, interval: 100 },
  )
}
