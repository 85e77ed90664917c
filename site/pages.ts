/**
 * Builds the site's pages from repository files: the pages listed in `contents.ts`, plus every file
 * that they link to. `npm test -- tidy` also uses this module to check links without building the site.
 */
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { CONTENTS } from './contents.ts'

const HOME = 'README.md'
/** Matches the `](target)` part of a Markdown link. */
const LINK = /\]\(([^)\s]+)\)/g
const CODE_BLOCK = /^ *```[\s\S]*?^ *```$/gm
/** Matches code blocks and inline code, which cannot contain links. */
const CODE = new RegExp(`(${CODE_BLOCK.source}|\`(?:[^\`\\n]|\\n(?!\\n))+\`)`, 'gm')
/** Files that are served unchanged instead of being rendered as pages. */
const ASSET = /\.(?:png|svg|json|yml)$/

export interface Site {
  /** Each page's Markdown, keyed by route. */
  readonly pages: ReadonlyMap<string, string>
  readonly assets: ReadonlySet<string>
  /** One message for each link to a missing file or heading. */
  readonly brokenLinks: readonly string[]
}

/** Returns the anchor that GitHub generates for a heading. */
export function anchorOf(heading: string): string {
  return heading
    .trim()
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\p{M}_\- ]/gu, '')
    .replaceAll(' ', '-')
}

function collectAnchors(markdown: string): ReadonlySet<string> {
  const counts = new Map<string, number>()
  const anchors = new Set<string>()
  for (const [, heading = ''] of markdown.replace(CODE_BLOCK, '').matchAll(/^#{1,6} (.*)$/gm)) {
    const anchor = anchorOf(heading.replace(/\]\([^)]*\)/g, ''))
    const count = counts.get(anchor) ?? 0
    counts.set(anchor, count + 1)
    anchors.add(count === 0 ? anchor : `${anchor}-${count}`)
  }
  return anchors
}

/** Returns a file's path on the site, without an extension. */
export function routeOf(file: string): string {
  if (file === HOME) return 'index'
  if (file.endsWith('.md')) return file.slice(0, -3).replace(/\/README$/, '/index')
  // Replace the dots so that web servers do not infer a content type from the extension.
  return `source/${file.replaceAll('.', '-')}`
}

/** Returns the text of a page's top-level heading. */
export function titleOf(markdown: string): string {
  return /^# (.*)$/m.exec(markdown)?.[1] ?? ''
}

/** Reads all pages and rewrites their relative links to site routes. */
export function readPages(root: string): Site {
  const pages = new Map<string, string>()
  const assets = new Set<string>()
  const brokenLinks: string[] = []
  const anchors = new Map<string, ReadonlySet<string>>()
  const files = new Set([HOME, ...CONTENTS.flatMap((section) => section.pages)])
  const read = (file: string): string => readFileSync(join(root, file), 'utf8')

  function resolveLink(from: string, target: string): string {
    if (/^[a-z]+:/.test(target)) return target
    const [path = '', anchor] = target.split('#')
    let file = path === '' ? from : posix.join(posix.dirname(from), path).replace(/\/$/, '')
    if (existsSync(join(root, file)) && statSync(join(root, file)).isDirectory())
      file = posix.join(file, 'README.md')
    if (file.startsWith('..') || !existsSync(join(root, file))) {
      brokenLinks.push(`${from}: link target not found: ${target}`)
      return target
    }
    if (ASSET.test(file)) {
      assets.add(file)
      return `/${file}`
    }
    if (anchor !== undefined) {
      if (!anchors.has(file)) anchors.set(file, collectAnchors(read(file)))
      if (!anchors.get(file)?.has(anchor))
        brokenLinks.push(`${from}: ${file} has no heading #${anchor}`)
    }
    files.add(file)
    return `/${routeOf(file)}${anchor === undefined ? '' : `#${anchor}`}`
  }

  // `resolveLink` adds linked files to the set, and this loop visits them too.
  for (const file of files) pages.set(routeOf(file), renderPage(file, read(file), resolveLink))
  return { pages, assets, brokenLinks }
}

function renderPage(
  file: string,
  text: string,
  resolveLink: (from: string, target: string) => string,
): string {
  if (!file.endsWith('.md')) {
    const language = file.slice(file.lastIndexOf('.') + 1)
    return `---\nsearch: false\n---\n\n# ${file}\n\n\`\`\`\`${language}\n${text}\n\`\`\`\`\n`
  }
  // `CODE` has one capture group, so the odd-numbered parts are code.
  return text
    .split(CODE)
    .map((part, i) =>
      i % 2 === 1 ? part : part.replace(LINK, (_, target) => `](${resolveLink(file, target)})`),
    )
    .join('')
}

/** Writes each page to `<outDir>/<route>.md`. */
export function writeMarkdown({ pages }: Site, outDir: string): void {
  for (const [route, text] of pages) {
    const path = join(outDir, `${route}.md`)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
  }
}

/** Replaces the contents of `outDir` with the site's pages and assets. */
export function writePages(root: string, outDir: string): Site {
  const site = readPages(root)
  rmSync(outDir, { recursive: true, force: true })
  writeMarkdown(site, outDir)
  for (const file of site.assets) cpSync(join(root, file), join(outDir, 'public', file))
  return site
}
