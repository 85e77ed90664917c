/**
 * Generates docs/reference/client-api.md from the built type declarations. Run it with `npm run
 * api`. test/integration/package.test.ts checks that the page is up to date and that every function
 * has an example.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** An export or a class member. */
interface Declaration {
  readonly name: string
  /** The doc comment, as Markdown. */
  readonly about: string
  /** The TypeScript declaration, without the comment. */
  readonly code: string
}

export const PAGE = new URL('../../../docs/reference/client-api.md', import.meta.url)

const HEAD = `# Client API reference

This page lists every export of \`@quorate/client\`. In the examples, \`q\` is a client returned by
\`connect\`. For an introduction, see the [client guide](client.md).

<!-- Generated from the doc comments in packages/client/src by \`npm run api\`. Do not edit. -->
`

const TESTING = `# Testing API

The exports of \`@quorate/client/testing\`. For an introduction, see the
[testing guide](../guides/testing.md).
`

/** Internal members, which are left out of the page. */
const INNER =
  /^(TransactionContext\.commit|(\w+\.)?(constructor|static|request|result|open|load|follow|entriesOf|idOf|#private))$/

/** Returns the page as Markdown. `dist` is the directory with the type declarations. */
export function generate(dist: string): string {
  const page = (file: string): string[] => {
    const found = exportsOf(dist, file)
    // List the entry points first.
    const first = found.filter(({ name }) => /^(connect|Client)$/.test(name)).reverse()
    return [...new Set([...first, ...found])].map(section)
  }
  return [HEAD, ...page('index'), TESTING, ...page('testing/index')].join('\n')
}

/** Returns the names of the functions and methods that have no example. */
export function withoutExample(dist: string): string[] {
  return ['index', 'testing/index'].flatMap((file) =>
    exportsOf(dist, file).flatMap((one) =>
      (isClass(one) ? membersOf(one) : [one])
        .filter(({ code, about }) => isFunction(code) && !about.includes('```ts'))
        .map(({ name }) => (isClass(one) ? `${one.name}.${name}` : name)),
    ),
  )
}

/** Returns the code examples from all doc comments. */
export function examples(dist: string): string[] {
  return ['index', 'testing/index']
    .flatMap((file) => exportsOf(dist, file))
    .flatMap((one) => [one, ...(isClass(one) ? membersOf(one) : [])])
    .flatMap(({ about }) =>
      [...about.matchAll(/^```ts\n(.*?)^```/gms)].map(([, code]) => code ?? ''),
    )
}

/** Returns a module's exports, including re-exports. */
function exportsOf(dist: string, file: string): Declaration[] {
  const text = readFileSync(join(dist, `${file}.d.ts`), 'utf8')
  const found = declarationsOf(text, /^export (?:declare )?(?:class|function|interface|type) (\w+)/)
  for (const [, all, names = '', from = ''] of text.matchAll(
    /^export (?:type )?(?:\* as (\w+)|\{([^}]*)\}) from '\.\/(.*?)\.ts'/gm,
  )) {
    const theirs = exportsOf(dist, from)
    const wanted = names.split(',').map((name) => name.replace('type', '').trim())
    if (all === undefined) found.push(...theirs.filter(({ name }) => wanted.includes(name)))
    else found.push(...theirs.filter(isCall).map((one) => ({ ...one, name: `${all}.${one.name}` })))
  }
  // Handles `export { remove as delete }`, which is needed because `delete` is a reserved word.
  for (const [, own, name = ''] of text.matchAll(/^export \{ (\w+) as (\w+) \};/gm))
    for (const one of declarationsOf(text, /^declare function (\w+)/))
      if (one.name === own)
        found.push({
          ...one,
          name,
          code: one.code.replace(`declare function ${own}`, `function ${name}`),
        })
  return found.filter(({ name }) => !INNER.test(name))
}

const isCall = ({ code }: Declaration): boolean => code.startsWith('function ')
const isClass = ({ code }: Declaration): boolean => code.startsWith('class ')
const isFunction = (code: string): boolean => /^(function )?\w+(<.*?>)?\(/.test(code)

/**
 * Parses declarations and their doc comments, merging overloads. `pattern` matches the first line
 * of a declaration and captures its name.
 */
function declarationsOf(text: string, begin: RegExp): Declaration[] {
  const found: Declaration[] = []
  const lines = text.split('\n')
  let about = ''
  for (let i = 0; i < lines.length; i++) {
    const from = i
    if (lines[i]?.startsWith('/**')) {
      while (i < lines.length && !lines[i]?.endsWith('*/')) i++
      about = prose(lines.slice(from, i + 1))
      continue
    }
    const name = begin.exec(lines[i] ?? '')?.[1]
    // The declaration ends when all its brackets are closed.
    while (i < lines.length && depth(lines.slice(from, i + 1).join('\n')) > 0) i++
    const code = lines
      .slice(from, i + 1)
      .join('\n')
      .replace(/^export (declare )?/, '')
    const last = found.at(-1)
    if (name !== undefined && last?.name === name && about === '')
      found[found.length - 1] = { ...last, code: `${last.code}\n${code}` }
    else if (name !== undefined) found.push({ name, about, code })
    about = ''
  }
  return found
}

function membersOf({ name, code }: Declaration): Declaration[] {
  const body = code.split('\n').slice(1, -1).join('\n').replace(/^ {4}/gm, '')
  return declarationsOf(body, /^(?:readonly |get )?([#\w]+)/).filter(
    (member) => !INNER.test(`${name}.${member.name}`),
  )
}

function depth(text: string): number {
  const code = text.replace(/\/\*[\s\S]*?\*\/|=>/g, '')
  return code.replace(/[^[({<]/g, '').length - code.replace(/[^\])}>]/g, '').length
}

function prose(comment: readonly string[]): string {
  return comment
    .join('\n')
    .replace(/^\/\*\* ?|\s*\*\/$/g, '')
    .replace(/^ \* ?/gm, '')
    .trim()
}

function section(one: Declaration): string {
  if (!isClass(one)) return `## ${one.name}\n${paragraphs(one)}`
  const members = membersOf(one)
  const [methods, values] = [true, false].map((is) =>
    members.filter(({ code }) => isFunction(code) === is),
  ) as [Declaration[], Declaration[]]
  const heading = `## ${one.name}\n\n${one.about}\n`
  const table = values.map(({ code, about }) =>
    `${about.replace(/^/gm, '// ').replace(/^\/\/ $/gm, '')}\n${code}`.trim(),
  )
  return [
    heading,
    ...(table.length > 0 ? [fenced(table.join('\n'))] : []),
    ...methods.map((method) => `### ${one.name}.${method.name}\n${paragraphs(method)}`),
  ].join('\n')
}

function paragraphs({ about, code }: Declaration): string {
  return `${about === '' ? '' : `\n${about}\n`}\n${fenced(code)}`
}

/** Returns a code block in the project's style: no semicolons, two-space indentation. */
function fenced(code: string): string {
  const text = code
    .replace(/;$/gm, '')
    .replace(/^( {4})+/gm, (spaces) => ' '.repeat(spaces.length / 2))
  return `\`\`\`ts\n${text}\n\`\`\`\n`
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const dist = fileURLToPath(new URL('../dist', import.meta.url))
  writeFileSync(PAGE, generate(dist))
  for (const name of withoutExample(dist)) console.error(`${name} has no example`)
}
