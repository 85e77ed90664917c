/** The expected outcome of each call: the one recorded from etcd 3.7.3, with few exceptions. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { CALLERS, CALLS, type CallerName } from './calls.ts'
import type { Row } from './table.ts'

export const RECORDED: ReadonlyMap<string, readonly string[]> = new Map(
  readFileSync(join(import.meta.dirname, 'calls.ndjson'), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Row)
    .map(([call, ...outcomes]) => [call, outcomes]),
)

type Difference = readonly [call: string, caller: CallerName, outcome: string]

/** Intentional differences from etcd. */
const DIFFERENCES: readonly Difference[] = [
  // Quorate opens no stream for an invalid token. etcd opens one and cancels the watch in it.
  ...CALLS.filter(([, path]) => path === '/v3/watch').map(
    ([call]): Difference => [call, 'bad', '401 16 etcdserver: invalid auth token'],
  ),
  // etcd ends the stream without an error.
  ['observe z', 'none', '200 2 etcdserver: user name is empty'],
  ['observe z', 'bad', '200 2 etcdserver: invalid auth token'],
  ['observe z', 'low', '200 2 etcdserver: permission denied'],
  ['observe z', 'alice', '200 2 etcdserver: permission denied'],
]

/** Returns the expected outcomes of a call, in the order of CALLERS. */
export function expectedOutcomes(call: string): string[] {
  return CALLERS.map(
    (caller, i) =>
      DIFFERENCES.find((row) => row[0] === call && row[1] === caller)?.[2] ??
      RECORDED.get(call)?.[i] ??
      'not recorded',
  )
}

/** Labels outcomes with their callers, for readable failures. */
export function byCaller(outcomes: readonly string[] = []): Record<string, string | undefined> {
  return Object.fromEntries(CALLERS.map((caller, i) => [caller, outcomes[i]]))
}
