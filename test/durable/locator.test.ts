import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, expect, test, vi } from 'vitest'
import { ConnectionLimiter } from '../../src/durable/connection-limiter.ts'
import { durableLocator, parseColo } from '../../src/durable/locator.ts'
import { COLO_TIMEOUT_MS, MAX_CALLS_IN_FLIGHT } from '../../src/limits.ts'

const TRACE =
  'fl=123f45\nh=www.cloudflare.com\nip=2001:db8::1\nts=1790000000.123\nvisit_scheme=https\ncolo=AMS\nsliver=none\nloc=NL\n'

const servers: Server[] = []
afterEach(() => {
  vi.restoreAllMocks()
  for (const server of servers.splice(0)) {
    server.closeAllConnections()
    server.close()
  }
})

/**
 * Starts a server with a fixed response and returns its URL. If `body` is null, the server never
 * responds.
 */
async function startServer(status: number, body: string | null): Promise<string> {
  const server = createServer((_, response) => {
    if (body !== null) response.writeHead(status).end(body)
  })
  servers.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/cdn-cgi/trace`
}

function fetchColo(url: string, slots = new ConnectionLimiter()): Promise<string | null> {
  return new Promise((resolve) => durableLocator(url, slots).colo(resolve))
}

test.each([
  ['a trace', TRACE, 'AMS'],
  ['a trace with CRLF line endings', TRACE.replaceAll('\n', '\r\n'), 'AMS'],
  ['a trace without a colo field', TRACE.replace('colo=AMS\n', ''), null],
  ['a colo field that is too long', 'colo=AMSTERDAM\n', null],
  ['an HTML page', '<html>colo=AMS</html>', null],
  ['nothing', '', null],
])('parses the data center from %s', (_, text, colo) => {
  expect(parseColo(text)).toBe(colo)
})

test('fetches the data center, and returns null on any failure', async () => {
  // Disable the timeout, which could fire on a slow machine.
  vi.spyOn(AbortSignal, 'timeout').mockReturnValue(new AbortController().signal)
  expect(await fetchColo(await startServer(200, TRACE))).toBe('AMS')
  expect(await fetchColo(await startServer(500, TRACE))).toBeNull()
  expect(await fetchColo('http://127.0.0.1:1/')).toBeNull()
  expect(await fetchColo('not a URL')).toBeNull()
  expect(await fetchColo('')).toBeNull()
})

test('times out if the server never responds, and releases the connection slot', async () => {
  const slots = new ConnectionLimiter()
  const deadline = new AbortController()
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(deadline.signal)
  const colo = fetchColo(await startServer(200, null), slots)
  const received = once(servers[0] as Server, 'request').then(() => 'pending')
  expect(await Promise.race([colo, received])).toBe('pending')
  expect(timeout).toHaveBeenCalledExactlyOnceWith(COLO_TIMEOUT_MS)
  expect(COLO_TIMEOUT_MS).toBeGreaterThan(1500)
  deadline.abort()
  expect(await colo).toBeNull()
  const started: (() => void)[] = []
  for (let n = 0; n < MAX_CALLS_IN_FLIGHT + 1; n++)
    slots.acquire((release) => started.push(release))
  expect(started).toHaveLength(MAX_CALLS_IN_FLIGHT)
  started[0]?.()
  expect(started).toHaveLength(MAX_CALLS_IN_FLIGHT + 1)
})
