/**
 * Streams of text messages over a WebSocket or a streaming POST response. A heartbeat ends the
 * stream if the server disappears without closing it.
 */

import { QuorateError, toError } from './errors.ts'
import { errorFromBody, parseBody } from './gateway-response.ts'
import { pulse } from './time.ts'

/** Optional replacements for the global `fetch` and `WebSocket`. */
export interface Platform {
  readonly fetch?: ((url: string, init: RequestInit) => Promise<Response>) | undefined
  readonly WebSocket?: (new (url: string, protocols: string[]) => WebSocket) | undefined
}

/** The destination of a stream, and the callbacks that receive it. */
export interface Line {
  readonly url: string
  readonly platform: Platform
  readonly token: string | undefined
  readonly headers: Readonly<Record<string, string>>
  /** The first request. */
  readonly first: string
  /** How long the stream may be silent before the server is pinged, in milliseconds. */
  readonly heartbeat: number
  /** Returns the ping message to send. */
  readonly question: () => Promise<string>
  readonly onText: (text: string) => void
  readonly onEnd: (why: QuorateError) => void
}

export interface Channel {
  /** Undefined if the channel can carry only the first request. */
  readonly send: ((text: string) => void) | undefined
  readonly close: () => void
}

function lost(why: string): QuorateError {
  return new QuorateError('UNAVAILABLE', why)
}

/**
 * Opens a WebSocket, and falls back to a POST if that fails. Unlike a failed WebSocket, the POST
 * reports the cause. It also works if WebSockets are blocked by a proxy, or by etcd before 3.5.32
 * with authentication enabled.
 */
export function openSocket(line: Line): Channel {
  const { platform, token, first, heartbeat, question, onText, onEnd } = line
  const WebSocketClass = platform.WebSocket ?? globalThis.WebSocket
  if (WebSocketClass === undefined) return openPost(line)
  const protocols = token === undefined ? [] : ['Bearer', token]
  const socket = new WebSocketClass(line.url.replace(/^http/, 'ws'), protocols)
  /** Messages to send when the socket opens. Undefined once it is open. */
  let waiting: string[] | undefined = [first]
  let instead: Channel | undefined
  let isOver = false
  const close = (): void => {
    isOver = true
    incarnation.stop()
    instead?.close()
    socket.close()
  }
  const end = (why: string): void => {
    if (isOver) return
    if (waiting === undefined) {
      close()
      onEnd(lost(why))
    } else if (instead === undefined) {
      incarnation.stop()
      socket.close()
      instead = openPost(line)
    }
  }
  const ask = (): void => {
    question().then(
      (text) => isOver || socket.send(text),
      () => {},
    )
  }
  const incarnation = pulse(heartbeat, ask, () => end('the stream timed out'))
  socket.addEventListener('open', () => {
    incarnation.heard()
    for (const text of waiting ?? []) socket.send(text)
    waiting = undefined
  })
  socket.addEventListener('message', ({ data }) => {
    if (isOver) return
    incarnation.heard()
    if (data !== 'pong') onText(data as string)
  })
  socket.addEventListener('error', () => end('the connection was lost'))
  socket.addEventListener('close', () => end('the connection was lost'))
  return {
    send: (text) => {
      if (waiting === undefined) socket.send(text)
      else waiting.push(text)
    },
    close,
  }
}

/**
 * Streams the response to a POST. It cannot be pinged, so it ends after `heartbeat` ms of silence.
 */
export function openPost(line: Line): Channel {
  const { platform, url, headers, first, heartbeat, onText, onEnd } = line
  const controller = new AbortController()
  const { signal } = controller
  const close = (): void => {
    incarnation.stop()
    controller.abort()
  }
  const end = (why: QuorateError): void => {
    if (signal.aborted) return
    close()
    onEnd(why)
  }
  const silence = (): void => end(lost('the stream timed out'))
  const incarnation = pulse(heartbeat, silence, silence)
  const read = async (): Promise<void> => {
    const fetch = platform.fetch ?? globalThis.fetch
    const response = await fetch(url, { method: 'POST', body: first, headers, signal })
    if (!response.ok || response.body === null)
      return end(errorFromBody(parseBody(await response.text()), response))
    const reader = response.body.getReader()
    const decoder = new TextDecoder()
    let rest = ''
    for (;;) {
      const { done, value } = await reader.read()
      incarnation.heard()
      const lines = (rest + decoder.decode(value, { stream: !done })).split('\n')
      rest = done ? '' : (lines.pop() ?? '')
      for (const text of lines) if (text !== '' && !signal.aborted) onText(text)
      if (done) return end(lost('the stream ended'))
    }
  }
  read().catch((cause: unknown) => end(toError(cause)))
  return { send: undefined, close }
}
