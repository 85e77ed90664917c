/**
 * Generates the README's list of pages from the site's sidebar (`npm run generate`). With --check, it
 * only verifies that the list is up to date.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { CONTENTS } from '../site/contents.ts'
import { titleOf } from '../site/pages.ts'

const COLUMNS = 100
/** Matches the list that follows the heading. */
const LIST = /(?<=^## Documentation\n\n).*?(?=\n\n)/ms
/** Of the internals, the README lists only the pages to start from. */
const INTERNALS = ['docs/internals/architecture.md', 'docs/internals/verification.md']

function listItem({ title, pages }: (typeof CONTENTS)[number]): string {
  const lines = [`- **${title}:**`]
  for (const page of title === 'Internals' ? INTERNALS : pages) {
    const link = `[${titleOf(readFileSync(page, 'utf8'))}](${page}),`
    const last = lines.pop() ?? ''
    lines.push(...(last.length + link.length < COLUMNS ? [`${last} ${link}`] : [last, `  ${link}`]))
  }
  return lines.join('\n').slice(0, -1)
}

const readme = readFileSync('README.md', 'utf8')
const fresh = readme.replace(LIST, () => CONTENTS.map(listItem).join('\n'))
if (!process.argv.includes('--check')) writeFileSync('README.md', fresh)
else if (readme !== fresh) {
  console.error('README.md is out of date. Run: npm run generate')
  process.exitCode = 1
}
