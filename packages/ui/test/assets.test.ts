import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { buildAssets } from '../scripts/assets.ts'

const assets = buildAssets()

test('the dashboard initially loads less than 100 kB', () => {
  const { body = '' } = assets['/ui'] ?? {}
  const files = [...body.matchAll(/(?:src|href)="(ui\/[^"]+)"/g)].map(([, path]) => `/${path}`)
  expect(files).toHaveLength(2)
  // A Set's iterator also visits the static imports that the loop adds.
  const loaded = new Set(['/ui', ...files])
  for (const path of loaded)
    for (const [, name] of assets[path]?.body.matchAll(/(?:from|import)"\.\/([^"]+)"/g) ?? [])
      loaded.add(`/ui/${name}`)
  expect(loaded.size).toBeGreaterThan(3)
  const bytes = [...loaded].map((path) => gzipSync(assets[path]?.body ?? '').length)
  expect(bytes.reduce((sum, size) => sum + size)).toBeLessThan(100_000)
})

test('no page references another host', () => {
  const referencing = Object.values(assets).filter(({ body }) =>
    /(?:src|href)="(?:https?:)?\/\//.test(body),
  )
  expect(referencing).toHaveLength(0)
})
