/**
 * `npm run layers`: checks that imports follow the layers of house.ts and form no cycles, that
 * docs/internals/architecture.md draws the same layers, and that only src/types.ts casts to a branded type.
 */
import { globSync, readFileSync } from 'node:fs'
import {
  brandCasts,
  brandsOf,
  drawingOf,
  drawn,
  importCycles,
  importsOf,
  packageRefusal,
  refusal,
} from './house.ts'

const wrong: string[] = []
const files = globSync('{src,packages/*/src}/**/*.{ts,tsx}').sort()
const sources = new Map(files.map((file) => [file, readFileSync(file, 'utf8')]))
const brands = brandsOf(readFileSync('src/types.ts', 'utf8'))
for (const [file, source] of sources) {
  const isPackage = file.startsWith('packages/')
  for (const target of importsOf(source)) {
    const why = isPackage ? packageRefusal(file, target) : refusal(file, target)
    if (why !== undefined) wrong.push(`${file} imports ${target}: ${why}`)
  }
  for (const cast of isPackage ? [] : brandCasts(file, source, brands))
    wrong.push(`${file} casts ${cast}: brands are made by the constructors of src/types.ts`)
}
for (const cycle of importCycles(sources)) wrong.push(`import cycle: ${cycle.join(' -> ')}`)
const drawing = drawingOf(readFileSync('docs/internals/architecture.md', 'utf8'))
const house = drawn()
for (let i = 0; i < Math.max(house.length, drawing.length); i++)
  if (drawing[i] !== house[i])
    wrong.push(
      `docs/internals/architecture.md draws ${drawing[i] ?? 'nothing'} where the house has ${house[i] ?? 'nothing'}`,
    )
for (const line of wrong) console.error(line)
process.exit(wrong.length > 0 ? 1 : 0)
