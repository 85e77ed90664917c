/** Collects the license notices that must be distributed with bundled dependencies. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('..', import.meta.url))

/** Returns the name, version and license text of every package among esbuild's input files. */
export function licenses(inputs: readonly string[]): string {
  const packages = new Set(
    inputs.flatMap(
      (file) =>
        /^.*(?:node_modules|^packages\/\w+\/vendor)\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? [],
    ),
  )
  return [...packages]
    .sort()
    .map((path) => {
      const manifest = JSON.parse(readFileSync(join(root, path, 'package.json'), 'utf8'))
      const { name, version } = manifest
      const [license] = globSync('{LICEN[CS]E,licen[cs]e}*', { cwd: join(root, path) })
      const terms =
        license === undefined
          ? licenseFromHeaders(inputs.filter((file) => file.startsWith(`${path}/`))) ||
            licenseFromHeaders(globSync(`${path}/**/*.js`, { cwd: root })) ||
            licenseFromManifest(manifest)
          : readFileSync(join(root, path, license), 'utf8').trim()
      if (terms === '') throw new Error(`no license text found for ${name}`)
      return `${name} ${version}\n\n${terms}\n`
    })
    .join(`\n${'-'.repeat(80)}\n\n`)
}

/** Returns the standard text for a package that only declares the MIT license and its author. */
function licenseFromManifest({ license, author }: Record<string, unknown>): string {
  if (license !== 'MIT' || typeof author !== 'string') return ''
  const terms = readFileSync(join(root, 'scripts/mit-license.txt'), 'utf8').trim()
  return `MIT License\n\nCopyright (c) ${author}\n\n${terms}`
}

/** Extracts the license from file headers, for packages that have no license file. */
function licenseFromHeaders(files: readonly string[]): string {
  const comments = files.map((file) => {
    const [comment = ''] = /^(?:\/\/.*\n)*/.exec(readFileSync(join(root, file), 'utf8')) ?? []
    return comment.replace(/^\/\/ ?/gm, '').trim()
  })
  return [...new Set(comments)].filter((comment) => /license|copyright/i.test(comment)).join('\n\n')
}
