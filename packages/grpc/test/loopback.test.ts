import { expect, test } from 'vitest'
import { isForwarded } from '../src/upstream/forwarded.ts'
import { isLoopback } from '../src/upstream/loopback.ts'

test.each(['localhost', 'LOCALHOST:2379', '127.0.0.1', '127.255.1.9:80', '[::1]:80', '::1'])(
  '%s is a loopback host',
  (host) => {
    expect(isLoopback(host)).toBe(true)
    expect(isForwarded({ 'x-real-ip': host, forwarded: `for="${host}"` })).toBe(false)
  },
)

test.each(['127.example.com', '127.0.0.1.5', '127.0.0.256', 'localhost.example', '::1:80', ''])(
  '"%s" is not a loopback host',
  (host) => {
    expect(isLoopback(host)).toBe(false)
    expect(isForwarded({ 'x-real-ip': host })).toBe(true)
  },
)
