import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { Code, Errors, type EtcdError, REASONS } from '../../src/errors/index.ts'

const rows = [
  ...readFileSync('docs/reference/errors.md', 'utf8').matchAll(/^\| `(\w+)` +\| (\w+) /gm),
]
const documented = new Map(rows.map(([, reason, code]) => [reason, code as keyof typeof Code]))

test('docs/reference/errors.md lists every reason once', () => {
  expect(rows.map(([, reason]) => reason).sort()).toEqual([...REASONS].sort())
})

test('docs/reference/errors.md has the code of every named error', () => {
  for (const [name, createError] of Object.entries(Errors)) {
    const { code, reason } = (createError as () => EtcdError)()
    const listed = documented.get(reason)
    if (name === reason) expect([reason, listed && Code[listed]]).toEqual([reason, code])
  }
})
