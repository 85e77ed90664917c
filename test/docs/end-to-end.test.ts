/** Checks that the files and functions named in the code walkthrough exist. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const page = readFileSync(new URL('../../docs/internals/end-to-end.md', import.meta.url), 'utf8')
const references = [...page.matchAll(/`([\w/-]+\.ts)`\s`([#\w]+)`/g)].map(
  ([, file = '', name = '']) => [file, name] as const,
)

test('the walkthrough references more than 45 functions', () =>
  expect(references.length).toBeGreaterThan(45))

test.each(references)('%s declares %s', (file, name) => {
  const path = file.startsWith('packages/') ? file : `src/${file}`
  const source = readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')
  const escapedName = name.replace(/^#/, '\\#')
  expect(source).toMatch(
    new RegExp(
      `^(?:export )?(?:async )?function\\*? ${escapedName}\\b|^ +(?:override )?(?:async )?${escapedName}(?:<[^>]*>)?\\(.*\\{$|^ +(?:async )?${escapedName}\\(\\n`,
      'm',
    ),
  )
})
