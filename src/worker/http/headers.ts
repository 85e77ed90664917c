/** Parses a call's headers: its timeout, token, minimum revision and idempotency key. */

import { bytesOfHex } from '../../base/hex.ts'
import { Code, Errors, EtcdError, invalidArgument } from '../../errors/index.ts'
import { MAX_STREAM_TIMEOUT_MS, MAX_TOKEN_CHARS, PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import type { CallOptions } from '../context/context.ts'
import { DEFAULT_OPTIONS } from '../context/context.ts'
import { metadata } from './metadata.ts'
import { firstHeaderValue, type HeaderLookup } from './request-headers.ts'

/** The units of `Grpc-Timeout`, in nanoseconds. */
const UNITS: Readonly<Record<string, bigint>> = {
  H: 3_600_000_000_000n,
  M: 60_000_000_000n,
  S: 1_000_000_000n,
  m: 1_000_000n,
  u: 1000n,
  n: 1n,
}
/**
 * The maximum length of a timeout header that is parsed or echoed in an error. A longer value could
 * only be valid if it had leading zeros.
 */
const MAX_TIMEOUT_CHARS = 64

/**
 * Returns the first `Grpc-Timeout` in milliseconds, or null if there is none. As in Go, it is
 * computed in 64-bit nanoseconds, which may overflow.
 */
function parseTimeout(headers: HeaderLookup): number | null {
  const header = headers.get('grpc-timeout')
  const text = header === null ? '' : firstHeaderValue(header)
  if (text === '') return null
  const m = /^([+-]?\d+)([HMSmun])$/.exec(text)
  const count =
    m === null || text.length > MAX_TIMEOUT_CHARS ? null : BigInt(m[1]?.replace(/^\+/, '') ?? '')
  if (m === null || count === null || BigInt.asIntN(64, count) !== count) {
    throw new EtcdError(
      Code.InvalidArgument,
      `invalid grpc-timeout: ${text.slice(0, MAX_TIMEOUT_CHARS)}`,
    )
  }
  const ns = BigInt.asIntN(64, count * (UNITS[m[2] ?? ''] ?? 0n))
  return ns === 0n ? null : Number(ns) / 1e6
}

function parseMinRevision(text: string): number {
  const n = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN
  if (Number.isSafeInteger(n)) return n
  throw invalidArgument('Quorate-Min-Revision must be a non-negative decimal integer')
}

function parseRequestAge(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text)
  throw invalidArgument('Quorate-Request-Age must be a whole number of milliseconds')
}

function parseRequestId(text: string): Uint8Array {
  if (!/^[0-9a-fA-F]{32}$/.test(text)) {
    throw invalidArgument('Quorate-Request-Id must be 32 hexadecimal digits (16 random bytes)')
  }
  return bytesOfHex(text)
}

/**
 * A placeholder for an empty token. An empty token must be rejected as invalid, so that the client
 * logs in again. Local workerd drops an empty `Authorization` header, so this does not apply to
 * that header when running locally.
 */
const EMPTY_TOKEN = '-'

function bareToken(text: string): string {
  const bare = text.startsWith('Bearer ') ? text.slice(7) : text
  if (bare.length > MAX_TOKEN_CHARS) throw Errors.invalidAuthToken()
  return bare || EMPTY_TOKEN
}

function token(headers: HeaderLookup): string | null {
  const text = metadata(headers, 'token') ?? metadata(headers, 'authorization')
  return text === null ? null : bareToken(text)
}

/**
 * Returns the token of a WebSocket request. Browsers cannot add headers to one, so the token comes
 * in the subprotocol `Bearer, <token>` or in the `token` cookie. Set `ignoresCookie` for
 * cross-origin requests, because browsers send it on behalf of any page. The response must echo
 * `protocol`.
 */
export function socketToken(
  headers: HeaderLookup,
  ignoresCookie: boolean,
): { readonly token: string | null; readonly protocol: string | null } {
  const [scheme, offered] = (headers.get('sec-websocket-protocol') ?? '')
    .split(',')
    .map((part) => part.trim())
  // A browser closes the socket unless the response echoes the protocol, even without a token.
  const protocol = scheme === 'Bearer' ? scheme : null
  if (protocol !== null && offered) return { token: bareToken(offered), protocol }
  if (ignoresCookie) return { token: null, protocol }
  const cookie = /(?:^|;\s*)token=([^;]*)/.exec(headers.get('cookie') ?? '')?.[1]
  return { token: cookie ? bareToken(cookie) : null, protocol }
}

/** Parses the call options. Throws an EtcdError that names the header if one is invalid. */
export function callOptions(headers: HeaderLookup): CallOptions {
  const timeoutMs = parseTimeout(headers)
  const revision = headers.get('quorate-min-revision')
  const id = headers.get('quorate-request-id')
  const age = headers.get('quorate-request-age')
  const bearer = token(headers)
  const requireLeader = metadata(headers, 'hasleader') === 'true'
  if (timeoutMs === null && revision === null && id === null && bearer === null && !requireLeader)
    return DEFAULT_OPTIONS
  return {
    timeoutMs:
      timeoutMs === null ? PROPOSAL_TIMEOUT_MS : Math.min(timeoutMs, MAX_STREAM_TIMEOUT_MS),
    ownTimeout: timeoutMs !== null,
    minRevision: revision === null ? 0 : parseMinRevision(revision),
    requestId: id === null ? null : parseRequestId(id),
    ageMs: age === null ? 0 : parseRequestAge(age),
    token: bearer,
    verified: null,
    authRequired: false,
    requireLeader,
  }
}
