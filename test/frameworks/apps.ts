/** The smallest app of each framework, before docs/guides/frameworks.md is applied to it. */

export interface App {
  /** The heading of its section in the guide. */
  readonly title: string
  /** The heading of a section that it follows first. */
  readonly base?: string
  readonly packages: Readonly<Record<string, string>>
  readonly wrangler: object
  /** These include the route `/probe`, which lib/probe.server.js serves. */
  readonly files: Readonly<Record<string, string>>
  /** The scripts in package.json, before `quorate init`. */
  readonly scripts: Readonly<Record<string, string>>
  readonly controls?: readonly Control[]
}

/** A failure that the guide blames on the framework, in an app that does not import Quorate. */
export interface Control {
  readonly title: string
  readonly files: Readonly<Record<string, string>>
  /** The last command starts a server. */
  readonly commands: readonly string[]
  readonly error: RegExp
}

export const INSTALL = 'npm install --save-exact --prefer-offline --no-audit --no-fund'
export const COMMON_PACKAGES = { wrangler: '4.173.1', zod: '4.6.6' }
const REACT = { react: '19.3.1', 'react-dom': '19.3.1' }
const VITE = { vite: '8.4.6' }

/** Exercises the parts of the client that depend on the runtime or on the bundler. */
export const PROBE = `import { q } from './quorate.server.js'

const cache = q.cached('cached/')
const checks = {
  runtime: () => navigator.userAgent,
  cached: () => cache.get('cached/value').text(),
  async large() {
    await q.put('large', 'x'.repeat(200_000))
    return (await q.get('large').text()).length
  },
  async lock() {
    const lock = await q.lock('lock')
    await lock.release()
    return 'released'
  },
  async watch() {
    const { revision } = await q.put('watched', 'seen')
    for await (const { entry } of await q.watch('watched', { startRevision: revision })) return entry.text()
  },
}

export async function probe(request) {
  return new Response(String(await checks[new URL(request.url).searchParams.get('check')]()))
}
`

const SVELTE = { ...VITE, svelte: '5.63.0', '@sveltejs/vite-plugin-svelte': '7.4.0' }
const SVELTEKIT = {
  scripts: { dev: 'vite dev' },
  wrangler: {
    main: '.svelte-kit/cloudflare/_worker.js',
    assets: { binding: 'ASSETS', directory: '.svelte-kit/cloudflare' },
  },
  files: {
    'src/app.html':
      '<html><head>%sveltekit.head%</head><body><div>%sveltekit.body%</div></body></html>',
    'src/routes/probe/+server.js': `import { probe } from '../../../lib/probe.server.js'
export const GET = ({ request }) => probe(request)`,
    'src/routes/static/+page.js': 'export const prerender = true',
    'src/routes/static/+page.svelte': '<p>Prerendered</p>',
  },
}

export const APPS: Readonly<Record<string, App>> = {
  'react-router': {
    title: 'React Router',
    scripts: { dev: 'react-router dev' },
    packages: {
      ...{ ...REACT, ...VITE, 'react-router': '8.5.5', '@react-router/dev': '8.5.5' },
      ...{ '@cloudflare/vite-plugin': '1.72.0', isbot: '5.2.5' },
    },
    wrangler: { main: 'worker.js' },
    files: {
      'vite.config.js': `import { cloudflare } from '@cloudflare/vite-plugin'
import { reactRouter } from '@react-router/dev/vite'
export default { plugins: [cloudflare({ viteEnvironment: { name: 'ssr' } }), reactRouter()] }`,
      'worker.js': `import { createRequestHandler } from 'react-router'
const handle = createRequestHandler(() => import('virtual:react-router/server-build'), import.meta.env.MODE)
export default { fetch: (request) => handle(request) }`,
      'app/routes.js': `export default [{ index: true, file: 'routes/home.jsx' },
  { path: 'probe', file: 'routes/probe.js' }]`,
      'app/routes/probe.js': `import { probe } from '../../lib/probe.server.js'
export const loader = ({ request }) => probe(request)`,
    },
  },
  astro: {
    title: 'Astro',
    scripts: { dev: 'astro dev' },
    packages: { astro: '7.5.3', '@astrojs/cloudflare': '14.4.4' },
    wrangler: { main: '@astrojs/cloudflare/entrypoints/server' },
    files: {
      'astro.config.js': `import cloudflare from '@astrojs/cloudflare'
export default { adapter: cloudflare() }`,
      'src/pages/static.astro': '<p>Prerendered</p>',
      'src/pages/probe.js': `import { probe } from '../../lib/probe.server.js'
export const prerender = false
export const GET = ({ request }) => probe(request)`,
    },
  },
  sveltekit: {
    ...SVELTEKIT,
    title: 'SvelteKit',
    packages: { ...SVELTE, '@sveltejs/kit': '3.7.0', '@sveltejs/adapter-cloudflare': '8.0.4' },
    controls: [
      {
        title: 'vite preview',
        files: {
          'vite.config.js': `import adapter from '@sveltejs/adapter-cloudflare'
import { sveltekit } from '@sveltejs/kit/vite'
export default { plugins: [sveltekit({ adapter: adapter() })] }`,
          'src/routes/+page.server.js': `import { text } from '../../lib/text.js'
export const load = () => ({ text })`,
          'src/routes/+page.svelte': '<script>let { data } = $props()</script>{data.text}',
          'lib/text.js': "import { env } from 'cloudflare:workers'\nexport const text = typeof env",
        },
        commands: ['vite build', 'vite preview'],
        error: /Received protocol 'cloudflare:'/,
      },
    ],
  },
  'sveltekit-2': {
    ...SVELTEKIT,
    title: 'SvelteKit 2',
    base: 'SvelteKit',
    packages: { ...SVELTE, '@sveltejs/kit': '2.70.4', '@sveltejs/adapter-cloudflare': '7.2.9' },
  },
  next: {
    title: 'Next.js',
    scripts: { dev: 'next dev', build: 'next build' },
    packages: { ...REACT, next: '16.4.6', '@opennextjs/cloudflare': '1.20.18' },
    wrangler: {
      main: '.open-next/worker.js',
      assets: { binding: 'ASSETS', directory: '.open-next/assets' },
    },
    files: {
      'open-next.config.ts': `import { defineCloudflareConfig } from '@opennextjs/cloudflare'
export default defineCloudflareConfig()`,
      'app/layout.jsx':
        'export default function Layout({ children }) { return <html><body>{children}</body></html> }',
      'app/probe/route.js': `import { probe } from '../../lib/probe.server.js'
export const GET = (request) => probe(request)`,
    },
    controls: [
      {
        title: 'the built Worker of Next.js 16.5',
        files: {
          'next.config.js': 'export default {}',
          'app/page.jsx': `export const dynamic = 'force-dynamic'
export default function Home() { return <h1>Home</h1> }`,
        },
        commands: [`${INSTALL} next@16.5.3`, 'opennextjs-cloudflare build', 'wrangler dev'],
        error: /then is not a function|Dynamic require of/,
      },
    ],
  },
}
