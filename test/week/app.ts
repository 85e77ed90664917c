/** The app that `quorate create` writes, and a later version of it. */
import { mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { parse } from 'jsonc-parser'
import { copyTemplate } from '../../packages/cli/src/create/template.ts'
import { WORKER_BUILD_OPTIONS } from '../../packages/server/src/runtime/bundle.ts'
import { root } from '../harness/processes.ts'

/** It has one more field, and accepts banners that the first version rejects. */
const SECOND_DEFINITION = `import { defineConfig } from '@quorate/client'
import * as z from 'zod'
import { shop as first } from './first.config.ts'
import values from './shop.json' with { type: 'json' }

export const shop = defineConfig(first.prefix, {
  fields: { ...first.fields, banner: z.string().max(80).default('Sale'), motto: z.string().default('') },
  fallback: { ...values, checkout: false },
})
`

export type Version = 'v1' | 'v2'

/** What the page shows. `discount` is 0 outside a sale. */
export interface Page {
  readonly checkout: boolean
  readonly discount: number
  readonly currency: string
}

/** Writes a project to `dir`, and returns its service binding and the code for a Worker loader. */
export function createApp(dir: string, version: Version) {
  install(dir)
  copyTemplate(dir, 'npm')
  if (version === 'v2') {
    renameSync(join(dir, 'quorate.config.ts'), join(dir, 'first.config.ts'))
    writeFileSync(join(dir, 'quorate.config.ts'), SECOND_DEFINITION)
  }
  const wrangler = parse(readFileSync(join(dir, 'wrangler.jsonc'), 'utf8'))
  const entryPoints = [join(dir, wrangler.main)]
  const [file] = buildSync({ ...WORKER_BUILD_OPTIONS, entryPoints, write: false }).outputFiles
  const code = {
    mainModule: 'app.js',
    modules: { 'app.js': file?.text },
    compatibilityDate: wrangler.compatibility_date,
    compatibilityFlags: wrangler.compatibility_flags ?? [],
  }
  const binding: { entrypoint: string; props: { user: string } } = wrangler.services[0]
  return { code, binding }
}

/** Provides the dependencies from this repository, with the client's sources in place of a build. */
function install(dir: string): void {
  const client = join(dir, 'node_modules/@quorate/client')
  mkdirSync(client, { recursive: true })
  for (const name of ['hono', 'zod'])
    symlinkSync(join(root, 'node_modules', name), join(dir, 'node_modules', name))
  const source = JSON.stringify(join(root, 'packages/client/src/index.ts'))
  writeFileSync(join(client, 'index.js'), `export * from ${source}`)
  const exports = './index.js'
  writeFileSync(join(client, 'package.json'), JSON.stringify({ type: 'module', exports }))
  writeFileSync(join(dir, 'package.json'), JSON.stringify({ type: 'module' }))
}

/** Returns undefined unless `html` is the shop's page. */
export function readPage(html: string): Page | undefined {
  const orders = /<p>(Open for orders|Orders are paused)<\/p>/.exec(html)?.[1]
  const discount = /(?:: (\d+)% off everything|Regular prices)\s*<\/p>/.exec(html)
  const symbol = /<b>([$€])/.exec(html)?.[1]
  if (!orders || !discount || !symbol) return undefined
  return {
    checkout: orders === 'Open for orders',
    discount: Number(discount[1] ?? 0),
    currency: symbol === '$' ? 'USD' : 'EUR',
  }
}
