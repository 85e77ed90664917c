/** Makes calls of the JSON API over a session: takes a path and JSON, and returns JSON. */

import { httpStatus, streamError } from '../../../src/base/status.ts'
import { type Code, EtcdError } from '../../../src/errors/index.ts'
import type { Rpc } from '../../../src/etcd/generated/rpcs.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { requestFromJSON, writeJSON } from '../../../src/proto/json/protojson.ts'
import type { SessionCallResult, SessionClient } from '../../harness/session-client.ts'

/**
 * Returns the response as JSON, with the status that it would have over HTTP. For a stream, returns
 * the first message and cancels the call.
 */
export async function callByPath(
  session: SessionClient,
  path: string,
  json: string,
  options: Parameters<SessionClient['call']>[2] = {},
): Promise<{ readonly status: number; readonly text: string }> {
  const rpc = Object.values<Rpc>(RPCS).find(({ paths }) => paths.includes(path))
  if (rpc === undefined) throw new Error(`no method for ${path}`)
  const request = requestFromJSON(rpc.request, new TextEncoder().encode(json))
  const result = await new Promise<SessionCallResult>((resolve) => {
    const isUnary = !rpc.responseStream
    const call = session.call(
      rpc.id,
      request,
      options,
      isUnary
        ? undefined
        : (message) => {
            resolve({ code: 0, text: '', unknown: false, messages: [message] })
            session.send({ cancels: [call.id] })
          },
    )
    void call.then(resolve)
  })
  if (result.code !== 0) {
    const error = new EtcdError(result.code as Code, result.text)
    return { status: httpStatus(error.code), text: streamError(error) }
  }
  const message = Buffer.concat(result.messages)
  return { status: 200, text: new TextDecoder().decode(writeJSON(rpc.response, message)) }
}
