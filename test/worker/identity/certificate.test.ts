// @module-tag slow
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { Assertions } from '../../../packages/grpc/src/upstream/assertions.ts'
import { MIN_SECRET_CHARS } from '../../../src/limits.ts'
import {
  assertedUser,
  certificateUser,
  commonName,
} from '../../../src/worker/identity/certificate.ts'
import fc from '../../harness/fast-check.ts'
import { rounds } from '../../harness/seed.ts'
import { edge } from '../fake.ts'

/** Escapes a value as OpenSSL does for RFC 2253. */
function escapeLikeOpenSsl(value: string): string {
  const bytes = [...Buffer.from(value)]
  return bytes
    .map((b, i) => {
      const c = String.fromCharCode(b)
      if (b < 0x20 || b >= 0x7f) return `\\${b.toString(16).toUpperCase().padStart(2, '0')}`
      const edgeSpace = c === ' ' && (i === 0 || i === bytes.length - 1)
      return ',+"\\<>;'.includes(c) || (c === '#' && i === 0) || edgeSpace ? `\\${c}` : c
    })
    .join('')
}

/** Escapes a value in another form that RFC 4514 allows, leaving non-ASCII text as is. */
function escapeMinimally(value: string): string {
  return value.replace(/[,+"\\<>;=]|^[# ]| $/g, (c) => `\\${c}`)
}

const values = fc.oneof(
  fc.string({ unit: 'grapheme', maxLength: 20 }),
  fc.constantFrom(
    'CN=root',
    ',CN=root',
    '+CN=root',
    '\\,CN=root',
    '",CN=root,"',
    'x\\',
    '#13',
    ' ',
    'root,O',
    '\0',
  ),
)
const types = fc.constantFrom(
  'CN',
  'O',
  'OU',
  'C',
  'emailAddress',
  'UID',
  '1.2.840.113549.1.9.1',
  'cn',
  'commonName',
  '2.5.4.3',
)
const isName = (type: string): boolean =>
  ['cn', 'commonname', '2.5.4.3'].includes(type.toLowerCase())
const names = fc.array(fc.tuple(types, values, fc.constantFrom(',', '+')), {
  minLength: 1,
  maxLength: 6,
})

describe('the common name of a subject', () => {
  it.each([
    ['CN=James Royal,OU=Access Admins,O=Access,L=Austin,ST=Texas,C=US', 'James Royal'],
    ['C=US,O=Access,CN=last', 'last'],
    ['CN=app,O=x\\,CN=root', 'app'],
    ['O=x\\,CN=root', null],
    ['CN=second,CN=first', 'second'],
    ['OU=b+CN=a,O=c', 'a'],
    ['CN=\\C3\\A4\\,\\"', 'ä,"'],
    ['CN=ä', 'ä'],
    ['CN=\u{1f600}', '\u{1f600}'],
    ['CN=\\#lead', '#lead'],
    ['CN=\\ sp\\ ', ' sp '],
    ['cn=lower', 'lower'],
    ['2.5.4.3=by number', 'by number'],
    ['CN=a=b', 'a=b'],
    ['CN=,O=x', null],
    ['O=only', null],
    ['', null],
    ['CN', null],
    ['CN=x,', null],
    [',CN=x', null],
    ['CN=x,,O=y', null],
    ['CN=x;O=y', null],
    ['CN="quoted"', null],
    ['CN=#0c04726f6f74', null],
    ['CN=x\\', null],
    ['CN=x\\q', null],
    ['CN=\\C3', null],
    ['CN=x,O', null],
    ['CN =x', null],
    ['/C=US/CN=legacy', null],
    ['CN=x, CN=y', null],
    [`CN=${'x'.repeat(5000)}`, null],
  ])('%s: %s', (dn, name) => expect(commonName(dn)).toBe(name))

  it('is the first CN, whatever the other attributes and the escaping', () => {
    fc.assert(
      fc.property(
        names,
        fc.constantFrom(escapeLikeOpenSsl, escapeMinimally),
        (rdns, escapeValue) => {
          const dn = rdns
            .map(
              ([type, value, separator], i) =>
                `${i === 0 ? '' : separator}${type}=${escapeValue(value)}`,
            )
            .join('')
          const expected = rdns.find(([type]) => isName(type))?.[1]
          expect(commonName(dn)).toBe(expected === undefined || expected === '' ? null : expected)
        },
      ),
      { numRuns: rounds(1000, 5000) },
    )
  })

  it('requires a CN attribute, and parsing never throws', () => {
    const chunks = fc.constantFrom(
      'CN',
      '=',
      ',',
      '+',
      '\\',
      '"',
      '#',
      ' ',
      'C3',
      'root',
      'O',
      ';',
      '\u{1f600}',
      '\ud800',
      '\0',
    )
    fc.assert(
      fc.property(
        fc.oneof(
          fc.string({ unit: 'binary' }),
          fc.array(chunks).map((p) => p.join('')),
        ),
        (text) => {
          const name = commonName(text)
          if (name !== null) expect(text.toLowerCase()).toMatch(/cn=|2\.5\.4\.3=/)
        },
      ),
      { numRuns: rounds(1000, 5000) },
    )
  })
})

const SUBJECT = {
  certSubjectDNRFC2253: 'CN=app,O=x',
  certSubjectDN: 'CN=other, O=x',
  certSubjectDNLegacy: '/O=x/CN=other',
}
const GOOD = {
  tlsClientAuth: { certPresented: '1', certVerified: 'SUCCESS', certRevoked: '0', ...SUBJECT },
}
const ON = { QUORATE_CLIENT_CERT_AUTH: 'true' }
const withField = (field: string, value: unknown) => ({
  tlsClientAuth: { ...GOOD.tlsClientAuth, [field]: value },
})

describe('a client certificate', () => {
  it('identifies its user if certificate auth is enabled', () => {
    expect(certificateUser({ cf: GOOD }, ON)).toBe('app')
  })

  it.each<[string, unknown, Record<string, string>]>([
    ['certificate auth is not configured', GOOD, {}],
    ['the setting is not "true"', GOOD, { QUORATE_CLIENT_CERT_AUTH: '1' }],
    ['no certificate was presented', withField('certVerified', 'NONE'), ON],
    ['it is not verified', withField('certVerified', 'FAILED:self signed certificate'), ON],
    ['the verification result only starts with SUCCESS', withField('certVerified', 'SUCCESS '), ON],
    ['it is revoked', withField('certRevoked', '1'), ON],
    ['the revocation status is missing', withField('certRevoked', undefined), ON],
    ['it has no subject', withField('certSubjectDNRFC2253', ''), ON],
    ['its subject is not a string', withField('certSubjectDNRFC2253', ['CN=app']), ON],
    ['its subject has no common name', withField('certSubjectDNRFC2253', 'O=x'), ON],
    ['there is no TLS', {}, ON],
    ['tlsClientAuth is null', { tlsClientAuth: null }, ON],
    ['cf is missing', undefined, ON],
    ['cf is null', null, ON],
    ['cf is a string', 'tlsClientAuth', ON],
  ])('identifies no user if %s', (_, cf, env) => expect(certificateUser({ cf }, env)).toBeNull())
})

describe('a call with a client certificate', () => {
  const call = async (
    url: string,
    headers: Record<string, string> = {},
    env: Record<string, string> = ON,
    cf: unknown = GOOD,
  ) => {
    const { app, calls } = edge()
    const request = new Request(url, { method: 'POST', headers, body: '{"key":"YQ=="}' })
    Object.defineProperty(request, 'cf', { value: cf })
    const response = await app.fetch(request, { QUORATE_ROOT_PASSWORD: 'opensesame', ...env })
    return {
      status: response.status,
      memberCall: calls[0],
      message: ((await response.json()) as { message?: string }).message,
    }
  }
  const URL = 'https://quorate.example/v3/kv/range'

  it("runs as the certificate's user at the current auth revision", async () => {
    const { status, memberCall } = await call(URL)
    expect(status).toBe(200)
    expect(memberCall).toMatchObject({ verified: { user: 'app', revision: 0 }, authRequired: true })
    expect(memberCall?.token).toBeUndefined()
  })

  it('uses the token instead if there is one, valid or not, as etcd does', async () => {
    const { memberCall } = await call(URL, { authorization: 'abcdefghijklmnop.1' })
    expect(memberCall).toMatchObject({ token: 'abcdefghijklmnop.1' })
    expect(memberCall?.verified).toBeUndefined()
  })

  it.each<[string, string, Record<string, string>, Record<string, string>, unknown]>([
    ['certificate auth is disabled', URL, {}, {}, GOOD],
    ['the certificate is revoked', URL, {}, ON, withField('certRevoked', '1')],
    ['the request is cross-origin', URL, { origin: 'https://evil.example' }, ON, GOOD],
    ['the origin is null', URL, { origin: 'null' }, ON, GOOD],
    [
      'the origin is the same host over plain HTTP',
      URL,
      { origin: 'http://quorate.example' },
      ON,
      GOOD,
    ],
    ['the origin has another port', URL, { origin: 'https://quorate.example:8443' }, ON, GOOD],
    [
      'the request is cross-site and has no Origin header',
      URL,
      { 'sec-fetch-site': 'cross-site' },
      ON,
      GOOD,
    ],
    [
      'the request comes from another host of the same site',
      URL,
      { 'sec-fetch-site': 'same-site' },
      ON,
      GOOD,
    ],
    [
      "headers imitate Cloudflare's cf object",
      URL,
      { 'MF-CF-Blob': JSON.stringify(GOOD), 'cf-blob': JSON.stringify(GOOD) },
      ON,
      {},
    ],
    [
      'headers imitate a TLS proxy',
      URL,
      { 'ssl-client-verify': 'SUCCESS', 'x-ssl-client-s-dn': 'CN=root' },
      ON,
      {},
    ],
  ])('is unauthenticated if %s', async (_, url, headers, env, cf) => {
    expect(await call(url, headers, env, cf)).toMatchObject({
      status: 400,
      message: 'etcdserver: user name is empty',
    })
  })

  it('is authenticated if the request is same-origin', async () => {
    expect((await call(URL, { origin: 'https://quorate.example' })).memberCall).toMatchObject({
      verified: { user: 'app' },
    })
  })

  it('is unauthenticated on loopback, where nothing verifies certificates', async () => {
    for (const host of ['http://localhost:2379', 'http://127.0.0.1', 'http://[::1]:8787']) {
      expect(await call(`${host}/v3/kv/range`)).toMatchObject({
        status: 400,
        message: 'etcdserver: user name is empty',
      })
      const open = await call(`${host}/v3/kv/range`, {}, { ...ON, QUORATE_ROOT_PASSWORD: '' })
      expect([open.status, open.memberCall?.verified]).toEqual([200, undefined])
    }
  })
})

describe("the gRPC proxy's certificate assertion", () => {
  const SECRET = 'x'.repeat(32)
  const env = { QUORATE_GRPC_SECRET: SECRET }
  const assertion = (secret = SECRET): string => new Assertions(secret).token('ann')

  it('identifies the user, even if the name is not valid in a header', async () => {
    expect(await assertedUser(assertion(), env)).toMatchObject({ subject: 'ann' })
    const unusual = 'ü\n"\0'
    expect(await assertedUser(new Assertions(SECRET).token(unusual), env)).toMatchObject({
      subject: unusual,
    })
  })

  it('is rejected unless it is signed with the secret', async () => {
    const [head, body, signature] = assertion().split('.').slice(1)
    const other = Buffer.from(JSON.stringify({ aud: 'quorate', sub: 'root', exp: 1e10 }))
    const none = Buffer.from('{"alg":"none"}').toString('base64url')
    const forged = [
      assertion('y'.repeat(32)),
      `certificate.${head}.${other.toString('base64url')}.${signature}`,
      `certificate.${none}.${body}.`,
      'certificate.',
    ]
    for (const token of forged) expect(await assertedUser(token, env)).toBeNull()
    expect(await assertedUser(assertion(''), {})).toBeNull()
    expect(await assertedUser(assertion(''), { QUORATE_GRPC_SECRET: '' })).toBeNull()
    await expect(
      assertedUser(assertion('short'), { QUORATE_GRPC_SECRET: 'short' }),
    ).rejects.toThrow('shorter than 32')
    const tooShort = 'x'.repeat(MIN_SECRET_CHARS - 1)
    await expect(
      assertedUser(assertion(tooShort), { QUORATE_GRPC_SECRET: tooShort }),
    ).rejects.toThrow('shorter than 32')
  })

  it('expires after ten minutes and is renewed before that', async () => {
    vi.useFakeTimers({ now: 0 })
    onTestFinished(() => void vi.useRealTimers())
    const assertions = new Assertions(SECRET)
    const first = assertions.token('ann')
    vi.setSystemTime(299_000)
    expect(assertions.token('ann')).toBe(first)
    vi.setSystemTime(301_000)
    expect(assertions.token('ann')).not.toBe(first)
    expect(await assertedUser(first, env)).toEqual({ subject: 'ann', expires: 600_000 })
    vi.setSystemTime(601_000)
    expect(await assertedUser(first, env)).toBeNull()
  })

  it('is treated like a certificate that Cloudflare verified, even on loopback', async () => {
    const { app, calls } = edge()
    const statusWith = async (token: string) => {
      const headers = { authorization: token }
      const request = new Request('http://127.0.0.1/v3/kv/range', {
        method: 'POST',
        headers,
        body: '{"key":"YQ=="}',
      })
      return (await app.fetch(request, { ...env, QUORATE_ROOT_PASSWORD: 'opensesame' })).status
    }
    expect(await statusWith(assertion())).toBe(200)
    expect(calls[0]).toMatchObject({ verified: { user: 'ann', revision: 0 }, authRequired: true })
    expect(await statusWith(assertion('y'.repeat(32)))).toBe(401)
    // A certificate without a common name.
    expect(await statusWith(new Assertions(SECRET).token(''))).toBe(400)
  })
})
