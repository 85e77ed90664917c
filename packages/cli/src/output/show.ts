/** The one way to stdout. */
import type { Command } from 'commander'
import { type Globals, globalsOf } from '../globals.ts'
import { fieldsOf } from './fields.ts'
import { jsonOf } from './json.ts'
import { tableOf } from './table.ts'
import { printable } from './terminal.ts'

/** Text with its line ends, and bytes of keys and values. */
export type Text = string | Parts | Styled
export type Parts = readonly (string | Uint8Array)[]

/** Text with our own colors. The caller has already passed untrusted parts through `printable`. */
interface Styled {
  readonly styled: string
}

/** What came of a command, for people and for programs. */
export interface CallResponse {
  /** `-w simple`. */
  readonly simple: () => Text
  /** `-w json`: one value, with bytes and bigints in it as they are. */
  readonly json: () => unknown
  /** What there may be several of: a line each in `-w jsonl`, a row each in `-w table`. */
  readonly rows?: () => readonly object[]
  /** `-w fields`, where it is not made of the JSON. */
  readonly fields?: () => string
  /** `-w table`, where it is not made of the rows. */
  readonly table?: () => string
}

export function show(command: Command, response: CallResponse): void {
  write(textOf(response, globalsOf(command)))
}

/**
 * Writes to stdout. Keys, values, names and error messages come from the cluster, so control
 * characters are escaped on a terminal. Files and pipes get the exact bytes.
 */
export function write(text: Text): void {
  const isStyled = typeof text === 'object' && 'styled' in text
  const parts = (isStyled ? [text.styled] : typeof text === 'string' ? [text] : text).map((part) =>
    Buffer.from(process.stdout.isTTY && !isStyled ? printable(part, true) : part),
  )
  const bytes = Buffer.concat(parts)
  if (bytes.length > 0) process.stdout.write(bytes)
}

function textOf(response: CallResponse, { writeOut }: Globals): Text {
  const { simple, json, rows = () => [json()].flat() as object[] } = response
  switch (writeOut) {
    case 'simple':
      return simple()
    case 'json':
      return `${jsonOf(json())}\n`
    case 'jsonl':
      return rows()
        .map((row) => `${jsonOf(row)}\n`)
        .join('')
    case 'fields':
      return response.fields?.() ?? fieldsOf(json())
    case 'table':
      return response.table?.() ?? tableOfRows(rows())
  }
}

/** A column for each name that a row has. */
function tableOfRows(rows: readonly object[]): string {
  if (rows.length === 0) return ''
  const names = [...new Set(rows.flatMap((row) => Object.keys(row)))]
  const cells = rows.map((row) =>
    names.map((name) => cellOf((row as Readonly<Record<string, unknown>>)[name])),
  )
  return tableOf(names, cells)
}

function cellOf(value: unknown): string {
  if (value === undefined) return ''
  if (value instanceof Uint8Array) return printable(value)
  return typeof value === 'object' ? jsonOf(value) : String(value)
}
