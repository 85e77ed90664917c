/**
 * Generates docs/reference/client-api.md from the built type declarations. `npm run generate`
 * runs it. test/integration/package.test.ts checks that the page is up to date and that every
 * function has an example.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** An export or a class member. */
interface Declaration {
  readonly name: string
  /** The doc comment, as Markdown. */
  readonly doc: string
  /** The TypeScript declaration, without the comment. */
  readonly code: string
}

export const PAGE = new URL('../../../docs/reference/client-api.md', import.meta.url)

const HEADER = `# Client API reference

This page lists every export of \`@quorate/client\`. In the examples, \`q\` is a client returned by
\`connect\`. For an introduction, see the [client guide](client.md).

<!-- Generated from the doc comments in packages/client/src by \`npm run generate\`. Do not edit. -->
`

const TESTING_HEADER = `# Testing API

The exports of \`@quorate/client/testing\`. For an introduction, see the
[testing guide](../guides/testing.md).
`

/** Internal members, which are left out of the page. */
const INTERNAL =
  /^(TransactionContext\.commit|(\w+\.)?(constructor|static|request|result|open|start|entriesOf|idOf|#private))$/

/** Returns the page as Markdown. `dist` is the directory with the type declarations. */
export function generate(dist: string): string {
  const page = (file: string): string[] => {
    const found = exportsOf(dist, file)
    // List the entry points first.
    const first = found.filter(({ name }) => /^(connect|Client)$/.test(name)).reverse()
    return [...new Set([...first, ...found])].map(section)
  }
  return [HEADER, ...page('index'), TESTING_HEADER, ...page('testing/index')].join('\n')
}

/** Returns the names of the functions and methods that have no example. */
export function withoutExample(dist: string): string[] {
  return ['index', 'testing/index'].flatMap((file) =>
    exportsOf(dist, file).flatMap((item) =>
      (isClass(item) ? membersOf(item) : [item])
        .filter(({ code, doc }) => isFunction(code) && !doc.includes('```ts'))
        .map(({ name }) => (isClass(item) ? `${item.name}.${name}` : name)),
    ),
  )
}

/** Returns the code examples from all doc comments. */
export function examples(dist: string): string[] {
  return ['index', 'testing/index']
    .flatMap((file) => exportsOf(dist, file))
    .flatMap((item) => [item, ...(isClass(item) ? membersOf(item) : [])])
    .flatMap(({ doc }) => [...doc.matchAll(/^```ts\n(.*?)^```/gms)].map(([, code]) => code ?? ''))
}

/** Returns a module's exports, including re-exports. */
function exportsOf(dist: string, file: string): Declaration[] {
  const text = readFileSync(join(dist, `${file}.d.ts`), 'utf8')
  const found = declarationsOf(
    text,
    /^export (?:declare )?(?:class|const|function|interface|type) (\w+)/,
  )
  for (const [, namespace, names = '', from = ''] of text.matchAll(
    /^export (?:type )?(?:\* as (\w+)|\{([^}]*)\}) from '\.\/(.*?)\.ts'/gm,
  )) {
    const reexported = exportsOf(dist, from)
    const exportedNames = names.split(',').map((name) => name.replace('type', '').trim())
    if (namespace === undefined)
      found.push(...reexported.filter(({ name }) => exportedNames.includes(name)))
    else
      found.push(
        ...reexported
          .filter(isFunctionExport)
          .map((item) => ({ ...item, name: `${namespace}.${item.name}` })),
      )
  }
  // Handles `export { remove as delete }`, which is needed because `delete` is a reserved word.
  for (const [, localName, name = ''] of text.matchAll(/^export \{ (\w+) as (\w+) \};/gm))
    for (const item of declarationsOf(text, /^declare function (\w+)/))
      if (item.name === localName)
        found.push({
          ...item,
          name,
          code: item.code.replace(`declare function ${localName}`, `function ${name}`),
        })
  return found.filter(({ name }) => !INTERNAL.test(name))
}

const isFunctionExport = ({ code }: Declaration): boolean => code.startsWith('function ')
const isClass = ({ code }: Declaration): boolean => code.startsWith('class ')
const isFunction = (code: string): boolean => /^(function )?\w+(<.*?>)?\(/.test(code)

/**
 * Parses declarations and their doc comments, merging overloads. `pattern` matches the first line
 * of a declaration and captures its name.
 */
function declarationsOf(text: string, pattern: RegExp): Declaration[] {
  const found: Declaration[] = []
  const lines = text.split('\n')
  let doc = ''
  for (let i = 0; i < lines.length; i++) {
    const from = i
    if (lines[i]?.startsWith('/**')) {
      while (i < lines.length && !lines[i]?.endsWith('*/')) i++
      doc = commentText(lines.slice(from, i + 1))
      continue
    }
    const name = pattern.exec(lines[i] ?? '')?.[1]
    // The declaration ends when all its brackets are closed.
    while (i < lines.length && depth(lines.slice(from, i + 1).join('\n')) > 0) i++
    const code = lines
      .slice(from, i + 1)
      .join('\n')
      .replace(/^export (declare )?/, '')
    const last = found.at(-1)
    if (name !== undefined && last?.name === name && doc === '')
      found[found.length - 1] = { ...last, code: `${last.code}\n${code}` }
    else if (name !== undefined) found.push({ name, doc, code })
    doc = ''
  }
  return found
}

function membersOf({ name, code }: Declaration): Declaration[] {
  const body = code.split('\n').slice(1, -1).join('\n').replace(/^ {4}/gm, '')
  return declarationsOf(body, /^(?:readonly |get )?([#\w]+)/).filter(
    (member) => !INTERNAL.test(`${name}.${member.name}`),
  )
}

function depth(text: string): number {
  // The text can end inside a comment, whose brackets must not count either.
  const code = text.replace(/\/\*[\s\S]*?(\*\/|$)|=>/g, '')
  return code.replace(/[^[({<]/g, '').length - code.replace(/[^\])}>]/g, '').length
}

function commentText(comment: readonly string[]): string {
  return comment
    .join('\n')
    .replace(/^\/\*\* ?|\s*\*\/$/g, '')
    .replace(/^ \* ?/gm, '')
    .trim()
}

function section(item: Declaration): string {
  if (!isClass(item)) return `## ${item.name}\n${paragraphs(item)}`
  const members = membersOf(item)
  const [methods, values] = [true, false].map((is) =>
    members.filter(({ code }) => isFunction(code) === is),
  ) as [Declaration[], Declaration[]]
  const heading = `## ${item.name}\n\n${item.doc}\n`
  const table = values.map(({ code, doc }) =>
    `${doc.replace(/^/gm, '// ').replace(/^\/\/ $/gm, '')}\n${code}`.trim(),
  )
  return [
    heading,
    ...(table.length > 0 ? [fenced(table.join('\n'))] : []),
    ...methods.map((method) => `### ${item.name}.${method.name}\n${paragraphs(method)}`),
  ].join('\n')
}

function paragraphs({ doc, code }: Declaration): string {
  return `${doc === '' ? '' : `\n${doc}\n`}\n${fenced(code)}`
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
