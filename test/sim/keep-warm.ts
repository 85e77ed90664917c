/** Checks that a write keeps the voters of a sleeping cluster in memory, but only for a while. */
import { KEEP_WARM_INTERVAL_MS, KEEP_WARM_MS } from '../../src/limits.ts'
import { violated } from '../harness/faults.ts'
import type { SimNode } from '../harness/node.ts'
import type { ClientWorld } from './client.ts'
import type { Limits } from './limits.ts'

/** A member ignores a call that follows another within this many milliseconds. */
const RESOLUTION_MS = 1000
/** Covers the delays of messages, disks and punctual alarms, in milliseconds. */
const DELAY_MS = 1000
const POLL_MS = 100

export const isWarm = (node: SimNode): boolean =>
  node.incarnation?.member?.inspect().isWarm ?? false

/** Moves each clock forward to make up for its backward jumps, which postpone all of its alarms. */
export function catchUpClocks(nodes: readonly SimNode[]): void {
  for (const node of nodes)
    node.jump(Math.max(...node.offsets.map(({ ms }) => ms)) - node.clockOffset)
}

/** Calls `write`, and then leaves the healed cluster alone until it must have cooled down. */
export function checkKeepWarm(
  { loop, faults }: ClientWorld,
  voters: readonly SimNode[],
  { keepWarm }: Limits,
  write: () => void,
): void {
  for (const node of voters) {
    node.punctualAlarms = true
    node.scheduleAlarm()
  }
  const warmUntil = loop.now + KEEP_WARM_MS - RESOLUTION_MS - KEEP_WARM_INTERVAL_MS
  write()
  const coldFrom = loop.now + KEEP_WARM_MS + DELAY_MS
  let hasSleptWarm = false
  while (loop.now < warmUntil) {
    loop.run(loop.now + POLL_MS)
    hasSleptWarm ||= voters.some(isWarm) && voters.every(({ timers }) => timers === 0)
    const idle = voters.find((n) => loop.now - n.lastEventAt > KEEP_WARM_INTERVAL_MS + DELAY_MS)
    if (idle !== undefined && keepWarm !== 'off') violated(`${idle.object} was not kept warm`)
  }
  if (hasSleptWarm && keepWarm === 'off') violated('a member stayed warm, although that is off')
  loop.run(coldFrom)
  const warm = voters.find(isWarm)
  if (warm !== undefined) violated(`${warm.object} stayed warm without calls`)
  if (hasSleptWarm) faults.hit('kept warm, then cooled down')
  for (const node of voters) node.punctualAlarms = false
}
