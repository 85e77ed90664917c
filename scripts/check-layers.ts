/**
 * `npm test -- layers`: checks that imports follow the rules in layers.ts and form no cycles, that the
 * layer tables in the documentation match those rules, and that only src/types.ts casts to
 * a branded type.
 */
import { globSync, readFileSync } from 'node:fs'
import {
  brandCasts,
  declaredBrands,
  expectedClientTable,
  expectedLayerTable,
  importCycles,
  importViolation,
  packageImportViolation,
  parseImports,
  parseLayerTable,
  testImportViolation,
} from './layers.ts'

const problems: string[] = []
const files = globSync('{src,packages/*/src}/**/*.{ts,tsx}').sort()
const sources = new Map(files.map((file) => [file, readFileSync(file, 'utf8')]))
const brands = declaredBrands(readFileSync('src/types.ts', 'utf8'))
for (const [file, source] of sources) {
  const isPackage = file.startsWith('packages/')
  for (const target of parseImports(source)) {
    const violation = isPackage
      ? packageImportViolation(file, target)
      : importViolation(file, target)
    if (violation !== undefined) problems.push(`${file} imports ${target}: ${violation}`)
  }
  for (const cast of isPackage ? [] : brandCasts(file, source, brands))
    problems.push(`${file} casts ${cast}: use the constructor in src/types.ts instead`)
}
for (const file of globSync('{,packages/*/}{test,scripts}/**/*.{ts,tsx}').sort())
  for (const target of parseImports(readFileSync(file, 'utf8'))) {
    const violation = testImportViolation(file, target)
    if (violation !== undefined) problems.push(`${file} imports ${target}: ${violation}`)
  }
for (const cycle of importCycles(sources)) problems.push(`import cycle: ${cycle.join(' -> ')}`)
const tables = {
  'docs/internals/architecture.md': expectedLayerTable(),
  'packages/README.md': expectedClientTable(),
}
for (const [page, expected] of Object.entries(tables)) {
  const documented = parseLayerTable(readFileSync(page, 'utf8'))
  for (let i = 0; i < Math.max(expected.length, documented.length); i++)
    if (documented[i] !== expected[i])
      problems.push(
        `${page} lists ${documented[i] ?? 'nothing'} in row ${i + 1} of its layer table, but scripts/layers.ts has ${expected[i] ?? 'nothing'}`,
      )
}
for (const line of problems) console.error(line)
process.exit(problems.length > 0 ? 1 : 0)
