/** The calls of the JSON API by a session: paths and JSON in, JSON out. */
import { httpStatus, streamError } from '../../../src/base/status.ts'
import { type Code, EtcdError } from '../../../src/errors.ts'
import { type MessageName, requestFromJSON, writeJSON } from '../../../src/proto/json/protojson.ts'
import { WAYS, type Way } from '../../../src/worker/session/methods.ts'
import type { Said, SessionClient } from '../../harness/session-client.ts'

const STREAMS: Readonly<Partial<Record<Way['kind'], MessageName>>> = {
  authenticate: 'AuthenticateResponse',
  watch: 'WatchResponse',
  keepalive: 'LeaseKeepAliveResponse',
  observe: 'LeaderResponse',
  snapshot: 'SnapshotResponse',
}

const BY_PATH = new Map([...WAYS].map(([method, way]) => [way.path, { method, way }]))

/** Its older names. */
const pathOf = (path: string): string => path.replace('/v3/kv/lease/', '/v3/lease/')

/**
 * The answer in JSON, with the status that it would have by HTTP; of a stream the first message,
 * after which the call is cancelled.
 */
export async function callByPath(
  session: SessionClient,
  path: string,
  json: string,
  options: Parameters<SessionClient['call']>[2] = {},
): Promise<{ readonly status: number; readonly text: string }> {
  const found = BY_PATH.get(pathOf(path))
  if (found === undefined) throw new Error(`no method for ${path}`)
  const { method, way } = found
  const hasRpc = way.kind === 'unary' || way.kind === 'blocking'
  const [asked, answered] = hasRpc
    ? [way.rpc.request, way.rpc.response]
    : [way.request, STREAMS[way.kind] as MessageName]
  const request = requestFromJSON(asked, new TextEncoder().encode(json))
  const said = await new Promise<Said>((resolve) => {
    const whole = hasRpc || way.kind === 'authenticate'
    const call = session.call(
      method,
      request,
      options,
      whole
        ? undefined
        : (message) => {
            resolve({ code: 0, text: '', unknown: false, messages: [message] })
            session.send({ cancels: [call.id] })
          },
    )
    void call.then(resolve)
  })
  if (said.code !== 0) {
    const error = new EtcdError(said.code as Code, said.text)
    return { status: httpStatus(error.code), text: streamError(error) }
  }
  const message = Buffer.concat(said.messages)
  return { status: 200, text: new TextDecoder().decode(writeJSON(answered, message)) }
}
