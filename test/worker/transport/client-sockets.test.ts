/**
 * Limits on a Durable Object's client sockets. The platform throws above its own limit, and a
 * closed socket keeps counting until the client completes the closing handshake.
 */
// @module-tag slow
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { ClientSockets, type SocketHolder } from '../../../src/durable/sockets.ts'
import {
  MAX_CLIENT_SOCKETS,
  MAX_NETWORK_SOCKETS,
  MAX_SOCKET_TAG_CHARS,
  SOCKETS_COUNT_MS,
} from '../../../src/limits.ts'

/** A fake of the platform's socket list, which survives restarts of the object. */
class Platform {
  readonly sockets = new Map<object, readonly string[]>()
  counted = 0

  getWebSockets(): object[] {
    this.counted++
    return [...this.sockets.keys()]
  }

  getTags(socket: object): readonly string[] {
    return this.sockets.get(socket) ?? []
  }

  setWebSocketAutoResponse(): void {}

  acceptWebSocket(socket: object, tags: readonly string[]): void {
    expect(tags.every((tag) => tag.length <= MAX_SOCKET_TAG_CHARS)).toBe(true)
    this.sockets.set(socket, tags)
  }
}

beforeEach(() => {
  vi.stubGlobal(
    'WebSocketPair',
    class {
      readonly 0 = {}
      readonly 1 = { readyState: WebSocket.OPEN, close: () => {} }
    },
  )
  vi.stubGlobal('WebSocketRequestResponsePair', class {})
  vi.stubGlobal('Response', class {})
})
afterEach(() => vi.unstubAllGlobals())

const incarnation = (platform: Platform): ClientSockets =>
  new ClientSockets(platform as unknown as DurableObjectState)

let users = 0

/** Opens a socket, by default for a new user. Returns the error's message, or null. */
function open(sockets: ClientSockets, holder: SocketHolder | null, now: number): string | null {
  const socketHolder = holder ?? { user: `user${users++}` }
  const rejection = sockets.checkLimit(socketHolder, now)
  if (rejection === null) sockets.accept(socketHolder)
  return rejection?.message ?? null
}

it('gives each user a share of the sockets, also after a restart', () => {
  const platform = new Platform()
  const fill = (user: string): number => {
    const sockets = incarnation(platform)
    let opened = 0
    while (open(sockets, { user }, 0) === null) opened++
    return opened
  }
  expect(fill('ann')).toBe(Math.ceil((MAX_CLIENT_SOCKETS * 2) / 3))
  expect(fill('ann')).toBe(0)
  expect(fill('bob')).toBeGreaterThan(MAX_CLIENT_SOCKETS / 5)
  expect(fill('root')).toBeGreaterThan(MAX_CLIENT_SOCKETS / 20)
})

it('rejects an upgrade at the limit instead of throwing, counting half-closed sockets', () => {
  const platform = new Platform()
  const sockets = incarnation(platform)
  for (let i = 0; i < MAX_CLIENT_SOCKETS; i++) expect(open(sockets, null, 0)).toBeNull()
  expect(open(sockets, null, 0)).toContain('too many open sockets')
  expect(platform.sockets.size).toBe(MAX_CLIENT_SOCKETS)
  // The limit also holds in the next incarnation, which did not accept these sockets.
  const next = incarnation(platform)
  expect(open(next, null, 0)).toContain('too many open sockets')
  // A closed socket frees one slot, even if its close is reported twice.
  const [first] = platform.sockets.keys() as unknown as Iterable<WebSocket>
  if (first === undefined) throw new Error('no socket')
  platform.sockets.delete(first)
  next.end(first, 1000, '')
  next.end(first, 1000, '')
  expect(open(next, null, 0)).toBeNull()
  expect(open(next, null, 0)).toContain('too many open sockets')
})

it('a periodic recount finds sockets that vanished without a close event', () => {
  const platform = new Platform()
  const sockets = incarnation(platform)
  for (let i = 0; i < MAX_CLIENT_SOCKETS; i++) open(sockets, null, 0)
  platform.sockets.clear()
  const { counted } = platform
  for (let i = 0; i < 100; i++)
    expect(open(sockets, null, SOCKETS_COUNT_MS - 1)).toContain('too many open sockets')
  expect(platform.counted).toBe(counted)
  expect(open(sockets, null, SOCKETS_COUNT_MS)).toBeNull()
})

it('limits unauthenticated sockets per network, across restarts and separately from users', () => {
  const platform = new Platform()
  const sockets = incarnation(platform)
  const longNetwork = { network: 'x'.repeat(2 * MAX_SOCKET_TAG_CHARS) }
  for (let i = 0; i < MAX_NETWORK_SOCKETS; i++) expect(open(sockets, longNetwork, 0)).toBeNull()
  for (const instance of [sockets, incarnation(platform)]) {
    expect(instance.checkLimit(longNetwork, 0)).toMatchObject({
      code: 8,
      message: expect.stringContaining('from this network'),
    })
    expect(instance.checkLimit({ network: '203.0.113.5' }, 0)).toBeNull()
    expect(instance.checkLimit({ user: 'ann' }, 0)).toBeNull()
  }
})
