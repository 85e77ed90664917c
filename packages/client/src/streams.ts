/**
 * Streams over HTTP: texts that come one after the other, in a WebSocket or in the long answer to a
 * POST. One whose other end is gone ends, whether or not anybody says so.
 */

import { QuorateError, toError } from './errors.ts'
import { errorFromBody, parseBody } from './gateway-response.ts'
import { pulse } from './time.ts'

/**
 * What of the platform this package needs; each may be given in the place of the platform's own.
 */
export interface Platform {
  readonly fetch?: ((url: string, init: RequestInit) => Promise<Response>) | undefined
  readonly WebSocket?: (new (url: string, protocols: string[]) => WebSocket) | undefined
}

/** Where a stream goes, and who hears it. */
export interface Line {
  readonly url: string
  readonly platform: Platform
  readonly token: string | undefined
  readonly headers: Readonly<Record<string, string>>
  /** The first request. */
  readonly first: string
  /** Milliseconds of silence after which the other end is asked for a sign of life. */
  readonly heartbeat: number
  /** What to ask it with. */
  readonly question: () => Promise<string>
  readonly onText: (text: string) => void
  readonly onEnd: (why: QuorateError) => void
}

export interface Channel {
  /** Undefined: it takes the first request alone. */
  readonly send: ((text: string) => void) | undefined
  readonly close: () => void
}

function lost(why: string): QuorateError {
  return new QuorateError('UNAVAILABLE', why)
}

/**
 * A WebSocket, or the answer to a POST where none opens. A WebSocket does not say why it failed,
 * the answer does; and POSTs pass where proxies, or an etcd with auth before 3.5.32, stop
 * WebSockets.
 */
export function openSocket(line: Line): Channel {
  const { platform, token, first, heartbeat, question, onText, onEnd } = line
  const WebSocketClass = platform.WebSocket ?? globalThis.WebSocket
  if (WebSocketClass === undefined) return openPost(line)
  const protocols = token === undefined ? [] : ['Bearer', token]
  const socket = new WebSocketClass(line.url.replace(/^http/, 'ws'), protocols)
  /** What is to be sent when it opens; undefined: it is open. */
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
  const incarnation = pulse(heartbeat, ask, () =>
    end('the other end of the stream does not answer'),
  )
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

/** The answer to a POST. It can't be asked whether it lives, so after some silence it ends. */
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
  const silence = (): void => end(lost('the stream was silent'))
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
      if (done) return end(lost('the stream has ended'))
    }
  }
  read().catch((cause: unknown) => end(toError(cause)))
  return { send: undefined, close }
}
