/** Our packages are not on npm, so anyone could own their names. Nothing may send a user there. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { root } from '../harness/processes.ts'

/** Commands that always download the package that they name. */
const DOWNLOADS =
  /\b(?:(?:npm|pnpm|yarn|bun) (?:i|install|add|create|init|dlx|x)|bunx|pnpx|pnx|npm exec)(?: [\w@./*=-]+)*? (?:(?:create-)?quorate|@quorate\/\w+)(?![\w-])/
/** npx commands that an installed `quorate` command does not satisfy, or that skip the prompt. */
const NPX_DOWNLOADS =
  /npx (?:(?:-\S+ )*(?:@quorate\/|quorate@|create-quorate)|(?:-y|--yes|-p|--package)[ =]quorate)/
const fetches = (text: string) => DOWNLOADS.test(text) || NPX_DOWNLOADS.test(text)
/** npx downloads a command that is not installed, so a page must first say where to run it. */
const SAYS_WHERE = /#install-the-packages|git clone|a clone|npm run example/

const files = globSync(
  ['{.,bench}/*.md', '{docs,examples,packages}/**/*.md', '{.,packages/*}/src/**/*.{ts,tsx}'],
  { cwd: root, exclude: (name) => /(^|\/)(node_modules|dist)$/.test(name) },
).map((file) => ({ file, text: readFileSync(join(root, file), 'utf8') }))

test('no page or message installs one of our packages by name', () => {
  const examples = [
    ...['npm install --save-dev zod @quorate/client', 'npm create quorate@latest', 'bun x quorate'],
    ...['pnpm dlx create-quorate', 'npx create-quorate', 'npx --yes quorate dev'],
  ]
  expect(examples.filter(fetches)).toEqual(examples)
  expect(files.length).toBeGreaterThan(200)
  expect(files.filter(({ text }) => fetches(text)).map(({ file }) => file)).toEqual([])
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

// Without a terminal, npx downloads a missing command without asking.
test('every workflow on a page installs dependencies before it uses npx', () => {
  const unsafe = files.filter(({ text }) =>
    (text.match(/^```ya?ml\n.*?^```/gms) ?? [])
      .flatMap((workflow) => workflow.split('steps:'))
      .some((job) => /^(?:(?!npm ci).)*npx quorate/s.test(job)),
  )
  expect(unsafe.map(({ file }) => file)).toEqual([])
})
