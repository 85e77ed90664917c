/** Tests the import rules that `npm test -- layers` enforces. */
import { globSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import {
  brandCasts,
  declaredBrands,
  expectedLayerTable,
  importCycles,
  importViolation,
  packageImportViolation,
  parseImports,
  parseLayerTable,
  testImportViolation,
} from '../../scripts/layers.ts'

test.each([
  ["import { a } from './a.ts'", './a.ts'],
  ["import type {\n  A,\n  B,\n} from './a.ts'", './a.ts'],
  ["import a, * as b from './a.ts'", './a.ts'],
  ["export { a } from './a.ts'", './a.ts'],
  ["export * from './a.ts'", './a.ts'],
  ["import './a.ts'", './a.ts'],
  ["const a = await import('./a.ts')", './a.ts'],
  ['const a = () => import(`./a.ts`)', './a.ts'],
  ["type A = import('./a.ts').A", './a.ts'],
])('finds the import in %j', (source, target) =>
  expect(parseImports(`const x = 1\n${source}\nconst y = 'from'`)).toEqual([target]),
)

test.each([
  ['src/member/apply/applier.ts', '../engine/engine.ts'],
  ['src/member/watch/streams.ts', '../lease/leases.ts'],
  ['src/member/turn/jobs.ts', '../member.ts'],
  ['src/worker/logging/audit.ts', '../identity/gate.ts'],
  ['src/mvcc/store/store.ts', '../../etcd/convert.ts'],
  ['src/mvcc/model/types.ts', '../../member/turn/ids.ts'],
  ['src/mvcc/tables/meta.ts', '../snapshot/fill.ts'],
  ['src/auth/store.ts', '../cluster/list.ts'],
  ['src/auth/store.ts', '../member/api/types.ts'],
  ['src/raft/node.ts', '../proto/wire.ts'],
  ['src/limits.ts', './base/hex.ts'],
  ['src/limits/raft.ts', '../base/hex.ts'],
  ['src/raft/node.ts', '../limits/raft.ts'],
  ['src/worker/app.ts', '../durable/sockets.ts'],
  ['src/member/member.ts', 'node:fs'],
  ['src/member/member.ts', 'cloudflare:workers'],
  ['src/base/hex.ts', 'hono'],
  ['src/member/member.ts', '../../test/harness/prng.ts'],
  ['src/member/unlisted/file.ts', '../turn/jobs.ts'],
  ['src/unlisted/file.ts', '../types.ts'],
  ['src/worker/app.ts', '@quorate/client'],
  ['src/worker/app.ts', 'quorate'],
  ['src/worker/index.ts', '@quorate/ui/assets'],
  ['src/worker/main.ts', '@quorate/client'],
  ['src/worker/app.ts', '../../packages/client/src/index.ts'],
])('%s may not import %s', (file, target) =>
  expect(importViolation(file, target)).toEqual(expect.any(String)),
)

test.each([
  ['src/member/member.ts', './engine/engine.ts'],
  ['src/member/watch/streams.ts', './stream.ts'],
  ['src/member/watch/streams.ts', '../turn/jobs.ts'],
  ['src/worker/index.ts', '../durable/index.ts'],
  ['src/worker/main.ts', '@quorate/ui/assets'],
  ['src/bbolt/reader.ts', '../base/bytes.ts'],
  ['src/raft/node.ts', '../types.ts'],
  ['src/limits.ts', './limits/raft.ts'],
])('%s may import %s', (file, target) => expect(importViolation(file, target)).toBe(undefined))

test('finds every import in src/', () => {
  for (const file of globSync('src/**/*.ts')) {
    const source = readFileSync(file, 'utf8')
    const importLines = source
      .split('\n')
      .filter((line) => /^(import|export)\b.*\bfrom '/.test(line) || /^\} from '/.test(line)).length
    expect(parseImports(source).length, file).toBeGreaterThanOrEqual(importLines)
  }
})

test('a layer table that omits a module does not match', () => {
  const lines = [
    '## Layers',
    '',
    '```',
    ...expectedLayerTable().map((line) => `${line}   description`),
    '```',
    '',
  ].join('\n')
  expect(parseLayerTable(lines)).toEqual(expectedLayerTable())
  expect(parseLayerTable(lines.replace(/^ {2}sleep.*\n/m, ''))).not.toEqual(expectedLayerTable())
})

test.each([
  ['../../../src/ports.ts', false],
  ['../../cli/src/index.ts', false],
  ['../../server/src/index.ts', false],
  ['../../../src/proto/etcd.proto', true],
  ['./other.ts', true],
  ['quorate/testing', true],
  ['uplot', true],
])('a package may import %s: %s', (target, allowed) =>
  expect(packageImportViolation('packages/client/src/index.ts', target) === undefined).toBe(
    allowed,
  ),
)

const UPWARD = 'a folder may only import from lower layers'
const UNLISTED = 'new/ is not in any layer. Add it to CLIENT_LAYERS in scripts/layers.ts'

test.each([
  ['config/a.ts', '../cache/b.ts', undefined],
  ['config/a.ts', './b.ts', undefined],
  ['internal/index.ts', '../config/b.ts', undefined],
  ['cache/a.ts', '../config/b.ts', UPWARD],
  ['cache/a.ts', '../coordination/b.ts', UPWARD],
  ['cache/a.ts', '../internal/index.ts', UPWARD],
  ['internal/a.ts', '../config/b.ts', UPWARD],
  ['kv/a.ts', '../client.ts', UPWARD],
  ['index.ts', './testing/index.ts', UPWARD],
  ['new/a.ts', '../base/b.ts', UNLISTED],
])('in the client, %s imports %s: %s', (file, target, violation) =>
  expect(packageImportViolation(`packages/client/src/${file}`, target)).toBe(violation),
)

test('a cycle is found even if a type-only import closes it, and a diamond is not a cycle', () => {
  const sources = new Map([
    ['src/a.ts', "import { b } from './x/b.ts'\nimport { c } from './c.ts'"],
    ['src/x/b.ts', "export { c as b } from '../c.ts'"],
    ['src/c.ts', ''],
  ])
  expect(importCycles(sources)).toEqual([])
  sources.set('src/c.ts', "import type { B } from './x/b.ts'")
  expect(importCycles(sources)).toEqual([['src/x/b.ts', 'src/c.ts', 'src/x/b.ts']])
})

test.each([
  ["import type { A } from './a.ts'", 0],
  ["import { type A } from './a.ts'", 1],
  ["import type { A } from './a.ts'\nimport { a } from './a.ts'", 1],
])('within a folder, %j closes %i cycles', (source, count) => {
  const sources = new Map([
    ['src/a.ts', "import { b } from './b.ts'"],
    ['src/b.ts', source],
  ])
  expect(importCycles(sources)).toHaveLength(count)
})

test('the server package may import src/, but other packages only by name', () => {
  const file = 'packages/server/src/index.ts'
  expect(packageImportViolation(file, '../../../src/version.ts')).toBe(undefined)
  expect(packageImportViolation(file, '../../grpc/src/index.ts')).toEqual(expect.any(String))
})

test('tests may not import from the benchmarks', () => {
  const file = 'packages/client/test/fleet.test.ts'
  expect(testImportViolation(file, '../../../test/harness/fleet.ts')).toBe(undefined)
  expect(testImportViolation(file, '../../../bench/stats.ts')).toContain('only benchmarks')
})

const BRANDS = declaredBrands(readFileSync('src/types.ts', 'utf8'))

test('terms, indexes, revisions and IDs are branded types', () =>
  expect(BRANDS).toEqual(
    expect.arrayContaining(['Term', 'LogIndex', 'MemberId', 'Revision', 'LeaseId', 'RequestId']),
  ))

test.each([
  ['const r = n as Revision', ['as Revision']],
  ['f(n as LogIndex, (m as unknown) as Term)', ['as LogIndex', 'as Term']],
  ["const r = n as Brand<number, 'Term'>", ["as Brand<number, 'Term'>"]],
  ['const r = revision(n)', []],
  ['const all = message.revisions as Revisions', []],
])('finds the brand casts in %j: %j', (source, casts) => {
  expect(brandCasts('src/mvcc/index.ts', source, BRANDS)).toEqual(casts)
  expect(brandCasts('src/types.ts', source, BRANDS)).toEqual([])
})
