/** The part of the setup that writes a definition and its values file. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'jsonc-parser'
import { findProjectFile } from '../config/project.ts'
import { CommandError } from '../errors.ts'
import type { Config } from '../project/config.ts'
import { type App, versionOf } from './app.ts'
import type { Changes } from './edit.ts'

export interface Definition extends Changes {
  readonly file: string
  /** The name of the export, which is also that of the values file. */
  readonly name: string
}

const NAMES = ['settings', 'quorateSettings']
const VALUES = { banner: 'Welcome', checkout: true }

/** Returns the app's own definition. If it has none, plans one only if `isWanted` is set. */
export function planDefinition(
  app: App,
  { data }: Config,
  isWanted = false,
): Definition | undefined {
  const existing = findProjectFile(app.dir)
  if (existing !== undefined) {
    const source = readFileSync(existing, 'utf8')
    const [, name = 'settings'] = /export\s+const\s+(\w+)\s*=\s*defineConfig/.exec(source) ?? []
    return { file: existing, name, edits: [], notes: [] }
  }
  if (!isWanted) return undefined
  // The CLI would store the contents of an unrelated file with that name.
  const name = NAMES.find((name) => !existsSync(join(app.dir, `${name}.json`)))
  if (name === undefined)
    throw new CommandError(
      `cannot create a values file, because ${NAMES.join('.json and ')}.json exist`,
      undefined,
      'Write quorate.config.ts yourself, and then run this again.',
    )
  // Several apps may share a deployment, so each gets its own prefix.
  const prefix = `${/^[\w-]+$/.exec(String(data.name ?? '')) ?? 'app'}/`
  const file = join(app.dir, `quorate.config.${app.tsconfig === undefined ? 'js' : 'ts'}`)
  const zod = versionOf(app, 'zod')
  const [major = 0, minor = 0] = zod ?? []
  const edits = [
    { file, after: source(app, name, prefix, major >= 4 ? 'zod' : 'zod/v4') },
    { file: join(app.dir, `${name}.json`), after: `${JSON.stringify(VALUES, null, 2)}\n` },
  ]
  const wanted = zod === undefined ? 'zod' : major === 3 && minor < 25 ? 'zod@3' : undefined
  const install = `${app.manager} ${app.manager === 'npm' ? 'install' : 'add'} ${wanted}`
  const notes = wanted ? [`The definition needs Zod 3.25 or later. Run: ${install}`] : []
  return { file, name, edits, notes: [...notes, ...rootDirNotes(app)] }
}

/** TypeScript rejects an import from outside `rootDir`, and the CLI needs the definition here. */
function rootDirNotes({ tsconfig = '' }: App): string[] {
  const { rootDir = '.' } = Object(Object(parse(tsconfig)).compilerOptions)
  return /^[./]*$/.test(rootDir)
    ? []
    : [`Set rootDir to "." in tsconfig.json, because quorate.config.ts is outside ${rootDir}.`]
}

function source({ tsconfig }: App, name: string, prefix: string, zod: string): string {
  // TypeScript requires the attribute with Node's module systems, and rejects it with "es2022".
  const isNode = tsconfig === undefined || /"module"\s*:\s*"node(next|18|20)"/i.test(tsconfig)
  return `import { defineConfig } from '@quorate/client'
import * as z from '${zod}'
import values from './${name}.json'${isNode ? " with { type: 'json' }" : ''}

/** Replace these fields with your own. Each is one key, such as \`${prefix}banner\`. */
export const ${name} = defineConfig('${prefix}', {
  fields: {
    banner: z.string().max(80).default('').describe('The text at the top of each page'),
    // A kill switch has no default, so that deleting its key cannot turn it on.
    checkout: z.boolean().describe('Whether customers can order'),
  },
  // A Worker that starts in an outage serves this. Put each kill switch in its safe position.
  fallback: { ...values, checkout: false },
})
`
}
