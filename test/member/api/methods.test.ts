import { expect, test } from 'vitest'
import { hasFlag, methodSpec } from '../../../src/etcd/methods.ts'
import { quorate } from '../../../src/proto/generated/member.js'

const Method = quorate.member.Method
/** Methods that are handled before the caller is identified, or that only members use. */
const WITHOUT_HANDLER = [
  'METHOD_UNSPECIFIED',
  'CREATE',
  'RESTORE',
  'RECOVER',
  'REPLACE',
  'NEXT',
  'HOLD',
  'AUTH_TOKEN_USE',
  'CONFIRM_REMOVAL',
  'EXPIRE_REMOVAL',
  // The dispatcher turns it into TXN.
]

test('every client-facing method has a handler', () => {
  const without = Object.entries(Method)
    .filter(([, method]) => typeof method === 'number' && methodSpec(method).handler === null)
    .map(([name]) => name)
  expect(without.sort()).toEqual(WITHOUT_HANDLER.toSorted())
})

test('if authentication is required, anonymous clients can only log in and check health or metrics', () => {
  const allowed = Object.entries(Method)
    .filter(([, method]) => typeof method === 'number' && hasFlag(method, 'unauthenticated'))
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
