/** Converts a watch socket's messages, so that one test can run with either encoding. */
import { concat, textOf } from '../../src/base/bytes.ts'
import type { Encoded, WatchEncoding } from '../../src/etcd/watch.ts'
import { frame, unframe } from '../../src/proto/frames.ts'
import { requestFromJSON, writeJSON } from '../../src/proto/json/protojson.ts'

/** Encodes the requests, given in their JSON form, as a single message. */
export function encodeRequests(encoding: WatchEncoding, requests: readonly object[]): Encoded {
  const texts = requests.map((request) => JSON.stringify(request))
  if (encoding === 'json') return texts.join('\n')
  return concat(texts.map((text) => frame(requestFromJSON('WatchRequest', Buffer.from(text)))))
}

/** Returns the responses in a message, converted to the text that a JSON socket would send. */
export function asJSON(message: Encoded): string[] {
  if (typeof message === 'string') return [message]
  return unframe(message).map((wire) => `{"result":${textOf(writeJSON('WatchResponse', wire))}}`)
}
