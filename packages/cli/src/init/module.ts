/** Inspects and edits the main module of an app's Worker. */
import { spawnSync } from 'node:child_process'
import { posix } from 'node:path'

/** Hidden folders such as `.open-next`, packages, and the usual names of output folders. */
const GENERATED = /(^|\/)(\.\w[^/]*|node_modules)\/|^(dist|build|out)\/|^@/

/** Reports whether `main`, relative to `dir`, is not a source file of the project. */
export function isBuildOutput(dir: string, main: string): boolean {
  if (GENERATED.test(posix.normalize(main))) return true
  return spawnSync('git', ['check-ignore', '--quiet', '--', main], { cwd: dir }).status === 0
}

/** Reports whether the module exports or re-exports this name. */
export function hasExport(source: string, name: string): boolean {
  const code = source.replace(/\/\*[\s\S]*?\*\/|^\s*\/\/.*$/gm, '')
  return new RegExp(
    `\\bexport\\s+(?:class|const|let|var|function)\\s+${name}\\b|\\bexport\\s*\\{[^}]*\\b${name}\\b|\\bexport\\s*\\*\\s*from\\s*['"]quorate['"]`,
  ).test(code)
}

/** Matches one item at the top of a module: whitespace, a comment, a directive or an import. */
const HEAD =
  /^(?:\s+|\/\/.*|\/\*[\s\S]*?\*\/|['"]use \w+['"];?|import\b(?!\s*\()[^'"]*(['"])[^'"\n]*\1(?:\s*with\s*\{[^}]*\})?[^\S\n]*;?)/

/**
 * Inserts `export { name } from 'from'` after the leading imports, matching their quote and
 * semicolon style.
 */
export function withExport(source: string, name: string, from: string): string {
  let [at, end, last] = [0, 0, '']
  for (;;) {
    const part = HEAD.exec(source.slice(at))?.[0]
    if (!part) break
    at += part.length
    if (part.startsWith('import')) [end, last] = [at, part]
  }
  // Keep a trailing comment on the same line as its import.
  end += /^[^\S\n]*\/\/.*/.exec(source.slice(end))?.[0].length ?? 0
  const quote = last.includes('"') ? '"' : "'"
  const line = `export { ${name} } from ${quote}${from}${quote}${last.endsWith(';') ? ';' : ''}`
  return end === 0
    ? `${line}\n\n${source}`
    : `${source.slice(0, end)}\n\n${line}${source.slice(end)}`
}
