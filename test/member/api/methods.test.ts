import { expect, test } from 'vitest'
import { methodRule } from '../../../src/member/api/methods.ts'
import { quorate } from '../../../src/proto/generated/member.js'

const Method = quorate.member.Method
/** Methods that are handled before the caller is identified, or that only members use. */
const WITHOUT_RULE = [
  'METHOD_UNSPECIFIED',
  'CREATE',
  'RESTORE',
  'RECOVER',
  'REPLACE',
  'NEXT',
  'HOLD',
  'AUTH_TOKEN_USE',
  'CONFIRM_REMOVAL',
]

test('every client-facing method has an access rule', () => {
  const without = Object.entries(Method)
    .filter(([, method]) => typeof method === 'number' && methodRule(method) === undefined)
    .map(([name]) => name)
  expect(without.sort()).toEqual(WITHOUT_RULE.toSorted())
})

test('if authentication is required, anonymous clients can only log in and check health or metrics', () => {
  const allowed = Object.entries(Method)
    .filter(
      ([, method]) =>
        typeof method === 'number' && methodRule(method)?.allowUnauthenticated === true,
    )
    .map(([name]) => name)
  expect(allowed.sort()).toEqual([
    'AUTHENTICATE',
    'AUTH_BOOTSTRAP',
    'AUTH_RECORD',
    'AUTH_RIGHT',
    'AUTH_WRONG',
    'CHECK',
    'METRICS',
  ])
})
