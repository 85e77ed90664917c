/** The edge identifies a member's error by its reason, never by its text. */
import { expect, test } from 'vitest'
import { Code, Errors } from '../../../src/errors/index.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { errorFromResponse } from '../../../src/worker/context/reason.ts'

const { CallResponse } = quorate.member

function received(response: quorate.member.ICallResponse): unknown {
  return errorFromResponse(CallResponse.decode(CallResponse.encode(response).finish())).fields
}

test('a reason survives the trip from the member, whatever the text', () => {
  const sent = { ...Errors.noLeader().fields, message: 'some other message' }
  expect(received(sent)).toEqual({ code: 14, message: 'some other message', reason: 'noLeader' })
})

test.each(['', 'fromANewerVersion'])(
  'the unknown reason "%s" falls back to the default reason for its code',
  (reason) => {
    const { message } = Errors.permissionDenied()
    const sent = { code: Code.PermissionDenied, message, reason }
    expect(received(sent)).toMatchObject({ reason: 'forbidden' })
  },
)
