/** Reads the requests in a watch socket's messages. */
import { Errors } from '../../errors.ts'
import type { Encoded } from '../../etcd/watch.ts'
import { MAX_BODY_BYTES } from '../../limits.ts'
import { framedMessages } from '../../proto/frames.ts'
import { checkEncoded } from '../../proto/json/encoded.ts'
import { malformed } from '../../proto/wire.ts'

/** Yields the validated WatchRequests of a protobuf message. Throws at the first invalid one. */
export function* protobufRequests(data: Encoded): Generator<Uint8Array> {
  if (typeof data === 'string') throw malformed()
  for (const request of framedMessages(data)) {
    if (request.length > MAX_BODY_BYTES)
      throw Errors.messageTooLarge(request.length, MAX_BODY_BYTES)
    checkEncoded('WatchRequest', request)
    yield request
  }
}
