import { globSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

/**
 * Matches a bare `?` parameter in a comparison, LIMIT or OFFSET. `SET column = ?` is not a
 * comparison.
 */
const BARE = /(?:LIMIT|OFFSET|(?<!SET [a-z_]+ |, [a-z_]+ )[=<>]) \?(?=[\d\s)'`]|$)/m
const STRINGS = /'(?:[^'\\\n]|\\.)*'|`[^`]*`/g

/*
 * The platform builds SQLite with STAT4, which re-prepares a statement on every execution if a
 * bound value could change the query plan. That took 20 of 30 µs. An expression cannot change the
 * plan, so such parameters must be written as `+?`.
 */
it('no statement is re-prepared because of its bound values', () => {
  const found = globSync('src/**/*.ts')
    .filter((path) => !path.includes('generated'))
    .flatMap((path) =>
      (readFileSync(path, 'utf8').match(STRINGS) ?? [])
        .filter((text) => /\b(SELECT|WHERE|LIMIT|key >)/.test(text) && BARE.test(text))
        .map((text) => `${path}: ${text}`),
    )
  expect(found).toEqual([])
  for (const text of ['WHERE key = ?', 'LIMIT ?)', 'key >= ? AND key < +?'])
    expect(BARE.test(text)).toBe(true)
  for (const text of ['SET due = ? WHERE id = +?', 'LIMIT +?', 'VALUES (?, ?)'])
    expect(BARE.test(text)).toBe(false)
})
