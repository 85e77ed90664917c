/** The flags of `quorate etcd` for client connections. */
import { expect, test } from 'vitest'
import { connectionOptions } from '../../src/member/clients.ts'
import { type Flags, readFlags } from '../../src/member/flags.ts'

const parse = (...argv: string[]) => connectionOptions(readFlags(argv, {}, () => {}) as Flags)

test('passes the flags to the proxy, with etcd’s defaults', () => {
  expect(parse('--grpc-keepalive-min-time=1s', '--max-concurrent-streams=7')).toEqual({
    keepalive: { minTimeMs: 1000, intervalMs: 7_200_000, timeoutMs: 20_000 },
    maxConcurrentStreams: 7,
  })
})

test.each([
  '--grpc-keepalive-interval=5',
  '--grpc-keepalive-timeout=soon',
  '--max-concurrent-streams=-1',
  '--max-concurrent-streams=4294967296',
])('%s is rejected', (flag) => {
  expect(() => parse(flag)).toThrow('parse error')
})
