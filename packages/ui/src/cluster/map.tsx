/** Shows the members on a world map, with the round-trip time from the leader to each member. */

import { memberCoordinates } from './coordinates.ts'
import { land, NORTH, SOUTH, STEP } from './land.ts'
import type { ClusterInfo, MemberInfo } from './poll.ts'

const [WIDTH, HEIGHT] = [360, NORTH - SOUTH]
/** The spacing between members at the same location, in degrees. */
const PIN_SPACING = 9

/** One dot per land cell, drawn as a zero-length line with round caps. */
const DOTS = land
  .flatMap((row, y) =>
    Array.from(row, (cell, x) =>
      cell === '#' ? `M${(x + 0.5) * STEP} ${(y + 0.5) * STEP}h0` : '',
    ),
  )
  .join('')

interface Pin {
  readonly member: MemberInfo
  readonly x: number
  readonly y: number
}

function pinsOf(members: readonly MemberInfo[]): readonly Pin[] {
  const pins: Pin[] = []
  for (const member of members) {
    const position = memberCoordinates(member)
    if (position === null) continue
    const [north, east] = position
    const pin = { member, x: east + 180, y: NORTH - north }
    while (pins.some(({ x, y }) => Math.abs(x - pin.x) < 25 && Math.abs(y - pin.y) < PIN_SPACING))
      pin.y += PIN_SPACING
    pins.push(pin)
  }
  return pins
}

export function WorldMap({ cluster: { members, leader } }: { readonly cluster: ClusterInfo }) {
  const pins = pinsOf(members)
  const center = pins.find(({ member }) => member === leader)
  const missing = members.filter((member) => !pins.some((pin) => pin.member === member))
  return (
    <div class="map">
      <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} aria-hidden="true">
        <path class="land" d={DOTS} />
        {center !== undefined &&
          pins.map(({ member, x, y }) => (
            <line key={member.id} class={member.state} x1={center.x} y1={center.y} x2={x} y2={y} />
          ))}
      </svg>
      <ul aria-label="Members on the map">
        {pins.map(({ member, x, y }) => (
          <li
            key={member.id}
            class={`pin ${x > WIDTH * 0.75 ? 'at-edge' : ''}`}
            style={{ left: `${(x / WIDTH) * 100}%`, top: `${(y / HEIGHT) * 100}%` }}
          >
            <span class={`state ${member.state}`}>
              <span>
                {member.name} <span class="hint">{pinLabel(member, leader)}</span>
              </span>
            </span>
          </li>
        ))}
      </ul>
      {missing.length > 0 && (
        <p class="hint">Location unknown: {missing.map(({ name }) => name).join(', ')}</p>
      )}
    </div>
  )
}

/** Returns the member's state, followed by "asleep" if it is. */
export function stateLabels({ state, vitals }: MemberInfo): readonly string[] {
  return vitals?.isAwake === false ? [state, 'asleep'] : [state]
}

/** Returns the leader's round-trip time to a member in milliseconds, or undefined if unmeasured. */
export function leaderRtt(member: MemberInfo, leader: MemberInfo | null): number | undefined {
  return leader?.vitals?.roundTrips.get(member.name)
}

function pinLabel(member: MemberInfo, leader: MemberInfo | null): string {
  const ms = leaderRtt(member, leader)
  const colo = member.vitals?.colo ?? ''
  const what =
    ['follower', 'replica'].includes(member.state) && ms !== undefined
      ? `${Math.round(ms)} ms`
      : member.state
  return colo === '' ? what : `${colo}, ${what}`
}
