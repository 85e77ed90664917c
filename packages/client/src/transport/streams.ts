/**
 * Streams of text messages over a WebSocket or a streaming POST response. A heartbeat ends the
 * stream if the server disappears without closing it.
 */

import { QuorateError, toError } from '../base/errors.ts'
import type { Input, Rpc } from '../base/wire.ts'
import { errorFromBody, parseBody } from './gateway-response.ts'
import { fromJSON, toJSON } from './json.ts'
import type { Listener, Stream, StreamContext } from './transport.ts'
import { startWatchdog } from './watchdog.ts'

/** A watch request that etcd replies to immediately, used as a ping. */
const PROGRESS_REQUEST = '{"progress_request":{}}'

/** Optional replacements for the global `fetch` and `WebSocket`. */
export interface Platform {
  readonly fetch?: ((url: string, init: RequestInit) => Promise<Response>) | undefined
  readonly WebSocket?: (new (url: string, protocols: string[]) => WebSocket) | undefined
}

/** The destination of a stream. */
interface Destination extends StreamContext {
  readonly url: string
  readonly platform: Platform
  readonly headers: Readonly<Record<string, string>>
  /** How long the stream may be silent before the server is pinged, in milliseconds. */
  readonly heartbeat: number
  readonly isQuorate: (signal: AbortSignal) => Promise<boolean>
}

interface ChannelOptions extends Destination {
  /** The first request. */
  readonly first: string
  readonly onText: (text: string) => void
  readonly onEnd: (error: QuorateError) => void
}

interface Channel {
  /** Undefined if the channel can carry only the first request. */
  readonly send: ((text: string) => void) | undefined
  readonly close: () => void
}

/** Opens a streaming RPC in the JSON format of etcd's gateway. */
export function openStream<Request, Response>(
  rpc: Rpc<Request, Response>,
  first: Input<Request>,
  listener: Listener<Response>,
  destination: Destination,
): Stream<Request> {
  const options: ChannelOptions = {
    ...destination,
    first: toJSON(first),
    onText: (text) => {
      const response = parseBody(text)
      if (response?.result !== undefined)
        return listener.onMessage(fromJSON(rpc.response, response.result))
      close()
      listener.onEnd(errorFromBody(text))
    },
    onEnd: (error) => listener.onEnd(error),
  }
  // etcd supports WebSockets for all streams, but only a watch can be pinged.
  const { send, close } = rpc.path === 'watch' ? openSocket(options) : openPost(options)
  return { send: send && ((request) => send(toJSON(request))), close }
}

function unavailable(error: string): QuorateError {
  return new QuorateError('UNAVAILABLE', error)
}

/**
 * Opens a WebSocket, and falls back to a streaming POST if that fails. A failed WebSocket does not
 * report why it failed, but a POST does. A POST also works when WebSockets are blocked, either by a
 * proxy or by etcd versions before 3.5.32 with authentication enabled.
 */
function openSocket(options: ChannelOptions): Channel {
  const { platform, token, first, heartbeat, isQuorate, onText, onEnd } = options
  const { WebSocket: WebSocketClass = globalThis.WebSocket } = platform
  const protocols = token === undefined ? [] : ['Bearer', token]
  let socket: WebSocket
  try {
    socket = new WebSocketClass(options.url.replace(/^http/, 'ws'), protocols)
  } catch {
    // The runtime has no WebSocket, or the token has a character that only a header allows.
    return openPost(options)
  }
  /** Messages to send when the socket opens. Undefined once it is open. */
  let queued: string[] | undefined = [first]
  let fallback: Channel | undefined
  let isClosed = false
  const close = (): void => {
    isClosed = true
    watchdog.stop()
    fallback?.close()
    socket.close()
  }
  const end = (error: string): void => {
    if (isClosed) return
    if (queued === undefined) {
      close()
      onEnd(unavailable(error))
    } else if (fallback === undefined) {
      watchdog.stop()
      fallback = openPost(options)
      // This comes last, because Node.js calls the listeners before `close` returns.
      socket.close()
    }
  }
  const ping = (): void => {
    isQuorate(AbortSignal.timeout(heartbeat)).then(
      (supportsPing) => isClosed || socket.send(supportsPing ? 'ping' : PROGRESS_REQUEST),
      () => {},
    )
  }
  const watchdog = startWatchdog(heartbeat, ping, () => end('the stream timed out'), options.openMs)
  socket.addEventListener('open', () => {
    watchdog.reset()
    for (const text of queued ?? []) socket.send(text)
    queued = undefined
  })
  socket.addEventListener('message', ({ data }) => {
    if (isClosed) return
    watchdog.reset()
    if (data !== 'pong') onText(data as string)
  })
  socket.addEventListener('error', () => end('the connection was lost'))
  socket.addEventListener('close', () => end('the connection was lost'))
  return {
    send: (text) => {
      if (queued === undefined) socket.send(text)
      else queued.push(text)
    },
    close,
  }
}

/**
 * Sends a POST and streams its response. There is no way to ping the server on such a stream, so it
 * ends if no data arrives for `heartbeat` milliseconds.
 */
function openPost(options: ChannelOptions): Channel {
  const { platform, url, headers, first, heartbeat, onText, onEnd } = options
  const controller = new AbortController()
  const { signal } = controller
  const close = (): void => {
    watchdog.stop()
    controller.abort()
  }
  const end = (error: QuorateError): void => {
    if (signal.aborted) return
    close()
    onEnd(error)
  }
  const onSilence = (): void => end(unavailable('the stream timed out'))
  const watchdog = startWatchdog(heartbeat, onSilence, onSilence)
  const read = async (): Promise<void> => {
    const fetch = platform.fetch ?? globalThis.fetch
    const response = await fetch(url, { method: 'POST', body: first, headers, signal })
    if (!response.ok || response.body === null)
      return end(errorFromBody(await response.text(), response))
    const reader = response.body.getReader()
    const decoder = new TextDecoder()
    let rest = ''
    for (;;) {
      const { done, value } = await reader.read()
      watchdog.reset()
      const lines = (rest + decoder.decode(value, { stream: !done })).split('\n')
      rest = done ? '' : (lines.pop() ?? '')
      for (const text of lines) if (text !== '' && !signal.aborted) onText(text)
      if (done) return end(unavailable('the stream ended'))
    }
  }
  read().catch((cause: unknown) => end(toError(cause)))
  return { send: undefined, close }
}
