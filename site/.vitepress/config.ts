import { readFileSync, watch, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { renderMermaidSVG } from 'beautiful-mermaid'
import { defineConfig } from 'vitepress'
import { CONTENTS } from '../contents.ts'
import { HOME_FRONTMATTER } from '../home.ts'
import { renderLlmsTxt } from '../llms.ts'
import { anchorOf, routeOf, type Site, titleOf, writeMarkdown, writePages } from '../pages.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const pagesDir = fileURLToPath(new URL('../pages', import.meta.url))

/** Pages whose tables need the full width of the window. */
const WIDE_PAGES = ['docs/reference/limits.md', 'docs/reference/metrics.md']
/** The dev server regenerates the pages when one of these paths changes. */
const WATCHED = ['docs', 'bench', 'examples', 'README.md', 'CONTRIBUTING.md']

function generatePages(): Site {
  const site = writePages(root, pagesDir)
  if (site.brokenLinks.length > 0) throw new Error(`broken links:\n${site.brokenLinks.join('\n')}`)
  return site
}
const site = generatePages()
const logo = `data:image/svg+xml;base64,${readFileSync(join(root, 'docs/logo.svg'), 'base64')}`

/** Renders a Mermaid diagram to inline SVG at build time, in the theme's colors. */
function renderDiagram(mermaid: string): string {
  const svg = renderMermaidSVG(mermaid, {
    bg: 'var(--vp-c-bg)',
    fg: 'var(--vp-c-text-1)',
    muted: 'var(--vp-c-text-2)',
    accent: 'var(--vp-c-brand-1)',
    transparent: true,
  })
  const style = /<style>([\s\S]*?)<\/style>/
  // Remove the third-party font. Vue rejects <style> in templates, so use a dynamic component.
  return `<figure class="diagram">${svg
    .replace(/@import url\(.*\);/, '')
    .replace(style, '<component is="style">$1</component>')}</figure>`
}

export default defineConfig({
  title: 'Quorate',
  description: 'A consistent key-value store and typed configuration for Cloudflare Workers',
  head: [['link', { rel: 'icon', href: logo }]],
  srcDir: 'pages',
  outDir: 'dist',
  cacheDir: 'node_modules/.cache',
  ignoreDeadLinks: 'localhostLinks',
  themeConfig: {
    logo,
    search: {
      provider: 'local',
      options: {
        miniSearch: {
          searchOptions: {
            // Rank user documentation above internals and the generated API reference.
            boostDocument: (id: string) => (/\/internals\/|client-api/.test(id) ? 0.4 : 1),
          },
        },
      },
    },
    outline: [2, 3],
    nav: [
      { text: 'Tutorial', link: '/docs/getting-started/tutorial' },
      { text: 'Guides', link: '/docs/guides/configuration' },
      { text: 'Reference', link: '/docs/reference/client' },
      { text: 'Internals', link: '/docs/internals/architecture' },
    ],
    sidebar: CONTENTS.map(({ title, pages }) => ({
      text: title,
      items: pages.map(routeOf).map((route) => ({
        text: titleOf(site.pages.get(route) ?? '') || route,
        link: `/${route}`,
      })),
    })),
  },
  transformPageData({ relativePath, frontmatter }) {
    if (relativePath === 'index.md') Object.assign(frontmatter, HOME_FRONTMATTER)
    if (WIDE_PAGES.includes(relativePath))
      Object.assign(frontmatter, { aside: false, pageClass: 'wide' })
  },
  buildEnd({ outDir }) {
    writeMarkdown(site, outDir)
    writeFileSync(join(outDir, 'llms.txt'), renderLlmsTxt(site))
  },
  markdown: {
    anchor: { slugify: anchorOf },
    config(markdown) {
      const fence = markdown.renderer.rules.fence
      markdown.renderer.rules.fence = (tokens, i, ...rest) =>
        tokens[i]?.info === 'mermaid'
          ? renderDiagram(tokens[i].content)
          : (fence?.(tokens, i, ...rest) ?? '')
    },
  },
  vite: {
    plugins: [
      {
        name: 'watch-repository-pages',
        configureServer(server) {
          const watchers = WATCHED.map((path) =>
            watch(join(root, path), { recursive: true }, (_, file) => {
              if (file?.endsWith('.md')) generatePages()
            }),
          )
          server.httpServer?.once('close', () => {
            for (const watcher of watchers) watcher.close()
          })
        },
      },
    ],
  },
})
