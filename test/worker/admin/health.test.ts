import { expect, test } from 'vitest'
import { Code } from '../../../src/errors/index.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { type ClientCall, Method } from '../../../src/worker/context/contract.ts'
import { edge } from '../fake.ts'

/** Returns an edge whose cluster has these alarms and is otherwise healthy. */
function edgeWithAlarms(names: string) {
  const alarms = names.split(' ').map((name) => ({ type: name === 'NOSPACE' ? 1 : 2 }))
  const body = quorate.member.Flags.encode({ alarms }).finish()
  return edge((call: ClientCall) => {
    const check = call.method === Method.CHECK ? new TextDecoder().decode(call.body) : ''
    return check === 'alarms' && names !== ''
      ? { code: Code.FailedPrecondition, message: 'human-readable text', body }
      : {}
  })
}

test.each([
  ['', '', 'true', ''],
  ['NOSPACE', '', 'false', 'ALARM NOSPACE'],
  ['NOSPACE', '?exclude=NOSPACE', 'true', ''],
  ['NOSPACE CORRUPT', '?exclude=NOSPACE', 'false', 'ALARM CORRUPT'],
  ['NOSPACE CORRUPT', '?exclude=NOSPACE&exclude=CORRUPT', 'true', ''],
  ['CORRUPT', '?serializable=true', 'false', 'ALARM CORRUPT'],
])('alarms "%s", /health%s: %s %s', async (names, query, health, reason) => {
  const response = await edgeWithAlarms(names).fetch(`/health${query}`)
  expect([response.status, JSON.parse(await response.text())]).toEqual([
    health === 'true' ? 200 : 503,
    { health, reason },
  ])
})
