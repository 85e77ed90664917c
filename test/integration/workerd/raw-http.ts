/** HTTP requests written byte by byte, including ones that no client library would send. */
import { connect } from 'node:net'
import { beforeAll, expect, test } from 'vitest'
import type { Api } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'

export const HOST = 'Host: 127.0.0.1:1'
export const request = (line: string, headers: readonly string[] = [], body = ''): string =>
  `${line} HTTP/1.1\r\n${[HOST, ...headers, ...(body === '' ? [] : [`Content-Length: ${Buffer.byteLength(body)}`])].join('\r\n')}\r\n\r\n${body}`
export const postRequest = (target: string, ...headers: string[]): string =>
  request(`POST ${target}`, headers, '{"key":"YQ=="}')
export const withHost = (text: string, host: string): string => text.replace(HOST, `Host: ${host}`)
export const UPGRADE = [
  'Connection: Upgrade',
  'Upgrade: websocket',
  'Sec-WebSocket-Version: 13',
  `Sec-WebSocket-Key: ${b64('0123456789abcdef')}`,
]
export const upgradeRequest = (target: string): string => request(`GET ${target}`, UPGRADE)

export interface RawResponses {
  /** The status of each response, separated by spaces. */
  readonly statuses: string
  readonly text: string
}

/**
 * Sends bytes and returns every response to them. Once the first response starts, a final request
 * asks the server to close the connection. Responses are ordered, so none can be missed.
 */
export function exchange(port: number, bytes: string): Promise<RawResponses> {
  return new Promise((resolve) => {
    let received = ''
    const socket = connect(port, '127.0.0.1', () => socket.write(bytes, 'latin1'))
    socket.setEncoding('latin1')
    socket.once('data', () => socket.write(request('GET /version', ['Connection: close'])))
    socket.on('data', (chunk: string) => (received += chunk))
    socket.on('error', () => {})
    socket.on('close', () => {
      const responses = received.split(/(?=HTTP\/1\.1 \d{3} )/)
      if (responses.length > 1 && responses.at(-1)?.includes('"etcdcluster"')) responses.pop()
      const statuses = responses.map((response) => response.slice(9, 12)).join(' ')
      resolve({ statuses, text: responses.join('') })
    })
  })
}

export type Case = readonly [bytes: string, statuses: string]

/** Defines one test per case. All cases are sent at the same time. */
export function testCases(
  cases: readonly Case[],
  send: (bytes: string) => Promise<RawResponses>,
): void {
  let received: RawResponses[] = []
  beforeAll(async () => {
    received = await Promise.all(cases.map(([bytes]) => send(bytes)))
  })
  test.each(cases.map(([bytes, statuses], i) => [bytes.slice(0, 160), statuses, i] as const))(
    '%j: %s',
    (_, statuses, i) => {
      expect(received[i]?.statuses).toBe(statuses)
      // An internal route would respond with a protobuf message that names the leader.
      for (const internal of ['\n\u0002m1', '\u0012\u0002m1', 'malformed batch'])
        expect(received[i]?.text).not.toContain(internal)
    },
  )
}

/** Everything that a request could have changed. The Raft index also changes when a member wakes. */
export async function readClusterState(api: Api): Promise<object> {
  // A linearizable read first: a hash does not wait for a follower to catch up.
  await api.ok('/v3/kv/range', { key: b64('a') })
  const { hash, compact_revision } = await api.ok('/v3/maintenance/hashkv')
  const { leader } = await api.ok('/v3/maintenance/status')
  const { members } = await api.ok('/v3/cluster/member/list')
  return { leader, hash, compact_revision, members }
}
