// @module-tag slow
import { type } from 'arktype'
import * as v from 'valibot'
import { expect, test } from 'vitest'
import * as z from 'zod'
import { FORMATS, PrefixSchema } from '../../src/schema/index.ts'
import { bytes } from '../harness/encoding.ts'
import fc from '../harness/fast-check.ts'

interface Case {
  readonly validators: readonly { '~standard': { validate(value: unknown): object } }[]
  /** Unusual values, from which the test derives others. */
  readonly seeds: readonly string[]
  readonly typos: readonly string[]
}

const text = (action: v.GenericValidation<string>) => v.pipe(v.string(), action)
const { html5Email, rfc5322Email, unicodeEmail } = z.regexes
const CASES: Record<string, Case> = {
  uri: {
    validators: [z.url(), text(v.url()), type('string.url')],
    seeds: ['mailto:a', 'http://bücher.example/a b', '\u0001ht\ttp://[::1]:80/%', 'a+b://x@\u00a0'],
    typos: ['c.example', 'https://', 'https//bücher.example', 'https://a b', 'http://a:port'],
  },
  email: {
    validators: [
      ...[z.email(), text(v.email()), text(v.rfcEmail()), type('string.email')],
      ...[html5Email, rfc5322Email, unicodeEmail].map((pattern) => z.email({ pattern })),
    ],
    seeds: ['"a @b"@[10.0.0.1]', "o'b+c@host", 'ü@ü.de'],
    typos: ['example.com', 'a@', 'a b@example.com', 'a@b.com,c@d.com'],
  },
  hostname: { validators: [z.hostname()], seeds: ['A-1.b.'], typos: ['https://example.com'] },
  ipv4: {
    validators: [z.ipv4(), text(v.ipv4()), type('string.ip.v4')],
    seeds: ['255.249.0.19'],
    typos: ['10.0.0', '10.0.0.256'],
  },
  ipv6: {
    validators: [z.ipv6(), text(v.ipv6()), type('string.ip.v6')],
    seeds: [
      '::',
      '::ffff:10.0.0.1',
      'fe80::1%eth0',
      'fe80:%1',
      '1:2:3:4:5:6:7:8',
      '1:2:3:4:5:6:7::',
    ],
    typos: ['10.0.0.1', '2001:db8::g'],
  },
  cidrv4: { validators: [z.cidrv4()], seeds: ['0.0.0.0/0'], typos: ['10.0.0.0'] },
  cidrv6: { validators: [z.cidrv6()], seeds: ['::ffff:10.0.0.1/128'], typos: ['::1'] },
  uuid: {
    validators: [z.guid(), z.uuid(), text(v.uuid()), type('string.uuid')],
    seeds: ['FFFFFFFF-FFFF-FFFF-FFFF-FFFFFFFFFFFF'],
    typos: ['3f2b8c1e'],
  },
  date: {
    validators: [z.iso.date(), text(v.isoDate())],
    seeds: ['0000-02-31'],
    typos: ['31.12.2026', '2026-13-01'],
  },
  time: { validators: [z.iso.time(), text(v.isoTime())], seeds: ['23:59:59.1'], typos: ['25:00'] },
  'date-time': {
    validators: [
      ...[z.iso.datetime({ offset: true }), text(v.isoDateTime()), text(v.isoTimestamp())],
      ...[type('string.date'), type('string.date.iso')],
    ],
    seeds: [
      '2026-02-31 10:00:00.1 +01',
      '2026-02-31T10:00',
      'Jan 5',
      '2026-W01-1',
      '+2026123T1030,5',
    ],
    typos: ['tomorrow', '31.12.2026', '2026-13-01T10:00:00Z', '2026-12-31T25:00:00Z'],
  },
  'date-time-local': {
    validators: [z.iso.datetime({ local: true, offset: true }), text(v.isoDateTime())],
    seeds: ['2026-12-31T10:00:00.1+01:00'],
    typos: ['2026-12-31'],
  },
  duration: { validators: [z.iso.duration()], seeds: ['P1W', 'P1Y2DT1,5S'], typos: ['90m'] },
}

const edit = fc.tuple(
  fc.nat(40),
  fc.nat(2),
  fc.constantFrom('', ...'012369afTZ:.-+/@%"[ \t\nü\u00a0'),
)

test.each([...FORMATS])(
  '%s rejects typos, and nothing that a library accepts',
  (format, { example }) => {
    const { validators, seeds, typos } = CASES[String(format)] as Case
    const schema = new PrefixSchema(bytes(JSON.stringify({ properties: { a: { format } } })))
    const fits = (value: string) => schema.check('a', bytes(JSON.stringify(value))) === null
    expect(typos.filter(fits)).toEqual([])
    const variant = fc.tuple(fc.constantFrom(example, ...seeds), fc.array(edit, { maxLength: 2 }))
    const values = fc
      .sample(variant, 1000)
      .map(([seed, edits]) =>
        edits.reduce(
          (value, [at, cut, added]) => value.slice(0, at) + added + value.slice(at + cut),
          seed,
        ),
      )
    for (const validator of validators) {
      const valid = values.filter((value) => !Object(validator['~standard'].validate(value)).issues)
      expect(valid).not.toEqual([])
      expect(valid.filter((value) => !fits(value))).toEqual([])
    }
  },
)
