/** Our packages are not on npm, so anyone could own their names. Nothing may send a user there. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { root } from '../harness/processes.ts'

const FETCHES =
  /\b(?:(?:npm|pnpm|yarn|bun) (?:i|install|add|create|init|dlx)|bunx)(?: [\w@./*=-]+)*? (?:quorate|@quorate\/\w+)(?![\w-])|npx (?:-\S+ )*(?:@quorate\/|quorate@|create-quorate)/
/** npx downloads a command that is not installed, so a page must first say where to run it. */
const SAYS_WHERE = /#install-the-packages|git clone|a clone|npm run example/

const files = globSync(
  ['{.,site,bench}/*.md', '{docs,examples,packages}/**/*.md', '{.,packages/*}/src/**/*.{ts,tsx}'],
  { cwd: root, exclude: (name) => /(^|\/)(node_modules|dist)$/.test(name) },
).map((file) => ({ file, text: readFileSync(join(root, file), 'utf8') }))

test('no page or message installs one of our packages by name', () => {
  expect('npm install --save-dev zod @quorate/client').toMatch(FETCHES)
  expect(files.length).toBeGreaterThan(200)
  expect(files.filter(({ text }) => FETCHES.test(text)).map(({ file }) => file)).toEqual([])
})

test('every page says where the CLI is installed before it uses npx', () => {
  // The template's README is read in an app that has the CLI installed.
  const pages = files.filter(({ file }) => file.endsWith('.md') && !file.includes('/template/'))
  const unsafe = pages.filter(({ text }) => {
    const first = text.indexOf('npx quorate')
    return first >= 0 && !SAYS_WHERE.test(text.slice(0, first))
  })
  expect(unsafe.map(({ file }) => file)).toEqual([])
})
