/**
 * Rewrites source files as this process loads them, so that src/ needs no test hooks. It makes two
 * kinds of changes. First, it makes the limits settable, so that a short run can exercise sliced
 * work, snapshots and log truncation. Second, it plants bugs by replacing exact snippets. Call
 * `mutateSource` before importing anything from src/.
 */
import { registerHooks } from 'node:module'

export interface Mutation {
  /** Relative to src/. A file of the client starts with `../packages/client/`. */
  readonly file: string
  /** Must occur exactly once in the file. */
  readonly find: string
  readonly replace: string
}

export const SRC = new URL('../../src/', import.meta.url).href

let planted: readonly Mutation[] = []
const pending = new Set<Mutation>()

export function mutateSource(mutations: readonly Mutation[]): { missing(): string[] } {
  planted = mutations
  for (const mutation of mutations) pending.add(mutation)
  registerHooks({
    load(url, context, next) {
      if (!url.startsWith(SRC) || !url.endsWith('.ts')) return next(url, context)
      const file = url.slice(SRC.length)
      const loaded = next(url, context)
      return { ...loaded, source: mutated(file, sourceText(loaded.source)) }
    },
  })
  return { missing: () => [...pending].map((m) => `src/${m.file} was never loaded: ${m.find}`) }
}

/** Returns the source of a file in src/ with this process's mutations applied. */
export function mutated(file: string, source: string): string {
  let text = source
  for (const mutation of planted) {
    if (mutation.file !== file) continue
    const parts = text.split(mutation.find)
    if (parts.length !== 2) {
      throw new Error(
        `src/${file} must contain this snippet once, not ${parts.length - 1} times: ${mutation.find}`,
      )
    }
    text = parts.join(mutation.replace)
    pending.delete(mutation)
  }
  if (file === 'limits.ts') return settableBySubject(text)
  return /(?:^|\/)limits\//.test(file) || file === 'mvcc/model/limits.ts' ? settable(text) : text
}

function sourceText(source: unknown): string {
  if (typeof source === 'string') return source
  if (source instanceof Uint8Array) return new TextDecoder().decode(source)
  throw new Error('the module has no source text')
}

/**
 * Adds a `setLimits` function to the limits index. The function forwards each limit to the file
 * that defines it.
 */
function settableBySubject(source: string): string {
  const files = [...source.matchAll(/^export \* from '(.+)'$/gm)].map(([, file]) => file)
  const imports = files.map((file, i) => `import * as of${i} from '${file}'`).join('\n')
  return `${source}
${imports}
const subjects = [${files.map((_, i) => `of${i}`).join(', ')}]
export function setLimits(to: Record<string, number>): void {
  for (const [name, value] of Object.entries(to)) {
    const subject = subjects.find((one) => name in one)
    if (subject === undefined) throw new Error('unknown limit: ' + name)
    subject.setLimits({ [name]: value })
  }
}
`
}

/** Turns exported constants into live bindings, and adds a `setLimits` that assigns them. */
function settable(source: string): string {
  const names: string[] = []
  const open = source.replace(/^export const (\w+) =/gm, (_, name: string) => {
    names.push(name)
    return `export let ${name}: number =`
  })
  const cases = names.map((n) => `    case '${n}': ${n} = value; break`).join('\n')
  return `${open}
export function setLimits(to: Record<string, number>): void {
  for (const [name, value] of Object.entries(to)) switch (name) {
${cases}
    default: throw new Error('unknown limit: ' + name)
  }
}
`
}
