/** Runs pbjs, which generates protobufjs's encoders and decoders. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

export const ROOT = fileURLToPath(new URL('../..', import.meta.url))
const SOURCE = 'src/proto'

/** The first line of a file that is generated from `source`. */
export function header(source: string): string {
  return `// Generated from ${SOURCE}/${source} by \`npm run generate\`. Do not edit.\n`
}

/**
 * Generates the codec for `name`.proto, and returns the path within `folder` and the contents of
 * each file. If `only` is set, the codec includes just those messages and their dependencies.
 */
export function codecFiles(
  name: string,
  folder: string,
  only?: readonly string[],
): [path: string, content: string][] {
  const scratch = mkdtempSync(join(tmpdir(), 'proto-'))
  const filter = join(scratch, 'filter.json')
  writeFileSync(
    filter,
    JSON.stringify({ messageNames: only?.map((message) => `${name}.${message}`) }),
  )
  // Workspace packages depend on protobufjs directly.
  const dependency = folder.startsWith('packages/')
    ? 'protobufjs/minimal.js'
    : relative(folder, join(SOURCE, 'protobuf.ts'))
  const omitted = ['create', 'verify', 'convert', 'delimited', 'typeurl', 'service']
  const args = [
    '-t',
    'static-module',
    '-w',
    'esm',
    '--es6',
    '--dependency',
    dependency,
    // Codecs that are loaded in the same process need different root names.
    ...(only ? ['-r', `${name}-subset`, '--filter', filter] : ['-r', name]),
    ...omitted.map((feature) => `--no-${feature}`),
    '-p',
    SOURCE,
    '-d',
    '-o',
    join(scratch, `${name}.js`),
    join(SOURCE, `${name}.proto`),
  ]
  try {
    execFileSync(process.execPath, ['node_modules/.bin/pbjs', ...args], { cwd: ROOT })
    return [`${name}.d.ts`, `${name}.js`].map((file) => [
      join(folder, file),
      header(`${name}.proto`) + fixEmptyMessages(readFileSync(join(scratch, file), 'utf8')),
    ])
  } finally {
    rmSync(scratch, { recursive: true })
  }
}

/**
 * Works around a bug in pbjs. The decoder of a message without fields passes the whole tag as the
 * field number, so it throws on an unknown group instead of skipping it.
 */
function fixEmptyMessages(code: string): string {
  return code.replaceAll('skipType(tag & 7, _depth, tag)', 'skipType(tag & 7, _depth, tag >>> 3)')
}
