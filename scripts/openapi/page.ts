/** The calls of docs/reference/http.md, from the document of the API: each with its fields and an example. */
import {
  type Body,
  nameOf,
  type OpenAPI,
  type Operation,
  type Schema,
} from '../../packages/ui/src/reference/document.ts'
import { anchorOf } from '../../site/pages.ts'

/** What stands above this in the page is written by hand. */
const MARK = '<!-- From here on by npm run openapi: not to be edited. -->\n'
const FENCE = '```'

/** What the page is made of. */
export type Document = Pick<OpenAPI, 'tags' | 'paths' | 'components'>

/** The whole page, from what stands there. */
export function pageOf(page: string, { tags, paths, components }: Document): string {
  const calls = Object.entries(paths).map(([path, { post }]) => ({ path, ...post }))
  /** Where each message is told of: by the first call that takes it, or by itself. */
  const headings = new Map<string, string>()
  for (const { summary, requestBody } of calls) {
    const name = requestOf(requestBody)
    if (!headings.has(name)) headings.set(name, summary)
  }
  const whole = headings.size
  // Grows as it is walked.
  for (const [name] of headings)
    for (const field of Object.values(components.schemas[name]?.properties ?? {})) {
      const part = nameOf(field.items ?? field)
      if (part !== '' && !headings.has(part)) headings.set(part, part)
    }

  function fieldsOf(name: string): string[] {
    const { description, properties = {} } = components.schemas[name] ?? {}
    const rows = Object.entries(properties).map(([field, schema]) => [
      `\`${field}\``,
      typeOf(schema, headings),
      schema.description ?? '',
    ])
    const intro = description === undefined ? [] : [`${wrapped(description)}\n`]
    return rows.length === 0 ? [] : [...intro, ...tableOf([['field', 'type', ''], ...rows]), '']
  }

  const parts = [page.slice(0, page.indexOf(MARK)) + MARK]
  for (const { name, description } of tags) {
    parts.push(`## ${name}\n`, `${description}\n`)
    for (const call of calls.filter((one) => one.tags[0] === name)) {
      parts.push(`### ${call.summary}\n`, `\`POST ${call.path}\`\n`)
      if (call.description !== undefined) parts.push(`${wrapped(call.description)}\n`)
      parts.push(...fieldsOf(requestOf(call.requestBody)), ...exampleOf(call))
    }
  }
  parts.push('## What requests are made of\n')
  for (const name of [...headings.keys()].slice(whole))
    parts.push(`### ${name}\n`, ...fieldsOf(name))
  return `${parts.join('\n').trimEnd()}\n`
}

function exampleOf({ path, requestBody, responses }: Operation & { path: string }): string[] {
  const request = requestBody.content['application/json'].example
  const response = responses[200].content['application/json'].example
  if (response === undefined) return []
  const call = `curl http://127.0.0.1:2379${path} -d '${JSON.stringify(request)}'`
  const text = JSON.stringify(response, null, 2)
  return [`${FENCE}sh`, call, `${FENCE}\n`, `${FENCE}json`, text, `${FENCE}\n`]
}

function requestOf({ content }: Body): string {
  return nameOf(content['application/json'].schema)
}

function typeOf(schema: Schema, headings: ReadonlyMap<string, string>): string {
  if (schema.items !== undefined) return `list of ${typeOf(schema.items, headings)}`
  const name = nameOf(schema)
  if (name !== '') return `[${name}](#${anchorOf(headings.get(name) ?? name)})`
  if (schema.enum !== undefined) return schema.enum.map((one) => `\`${one}\``).join(', ')
  return schema.contentEncoding ?? schema.format ?? schema.type ?? ''
}

/** As the formatter aligns one. */
function tableOf(rows: readonly (readonly string[])[]): string[] {
  const widths = [0, 1, 2].map((i) => Math.max(3, ...rows.map((row) => row[i]?.length ?? 0)))
  const lineOf = (row: readonly string[]) =>
    `| ${row.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join(' | ')} |`
  const rule = widths.map((width) => '-'.repeat(width))
  return [lineOf(rows[0] ?? []), lineOf(rule), ...rows.slice(1).map(lineOf)]
}

/** Within the columns of prose. */
function wrapped(text: string): string {
  return text.replace(/(?=.{101})(.{1,100}) /g, '$1\n')
}
