/** Generates `llms.txt`, an index of the documentation for language models (https://llmstxt.org). */
import { CONTENTS } from './contents.ts'
import { routeOf, type Site, titleOf } from './pages.ts'

/** Returns the first sentence of a page's first prose paragraph, without links. */
function summaryOf(markdown: string): string {
  const blocks = markdown.replace(/^```[\s\S]*?^```$/gm, '').split(/\n{2,}/)
  const paragraph = blocks.find((block) => /^[\w`*[]/.test(block)) ?? ''
  const text = paragraph.replaceAll('\n', ' ').replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
  return /^.*?\.(?= |$)/.exec(text)?.[0] ?? text
}

/** Lists every page in the sidebar, with a link to its Markdown source. */
export function renderLlmsTxt({ pages }: Site): string {
  const markdownOf = (file: string): string => pages.get(routeOf(file)) ?? ''
  const entry = (file: string): string =>
    `- [${titleOf(markdownOf(file))}](/${routeOf(file)}.md): ${summaryOf(markdownOf(file))}`
  const blocks = [
    '# Quorate',
    `> ${summaryOf(markdownOf('README.md'))}`,
    "Quorate has not yet run on Cloudflare's production network, and it is not on npm yet.",
    ...CONTENTS.map(({ title, pages: files }) => `## ${title}\n\n${files.map(entry).join('\n')}`),
  ]
  return `${blocks.join('\n\n')}\n`
}
