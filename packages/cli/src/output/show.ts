/** Writes the result of a command to stdout. */
import type { Command } from 'commander'
import { type Globals, globalsOf } from '../globals.ts'
import { formatFields } from './fields.ts'
import { toGoJson } from './json.ts'
import { renderTable } from './table.ts'
import { printable } from './terminal.ts'

/** Output text, including line endings and the raw bytes of keys and values. */
export type Text = string | Parts | Styled
export type Parts = readonly (string | Uint8Array)[]

/**
 * Text that contains color codes added by the CLI. The caller must already have escaped any
 * untrusted parts with `printable`.
 */
interface Styled {
  readonly styled: string
}

/** The result of a command, with a renderer for each output format. */
export interface CommandOutput {
  /** `-w simple`. */
  readonly simple: () => Text
  /** `-w json`: a single value, which may contain bytes and bigints. */
  readonly json: () => unknown
  /** The items of a list: one line each in `-w jsonl`, and one row each in `-w table`. */
  readonly rows?: () => readonly object[]
  /** `-w fields`, given the value of `--hex`. By default, it is derived from `json`. */
  readonly fields?: (hex?: boolean) => string
  /** `-w table`. By default, it is derived from `rows`. */
  readonly table?: () => string
}

export function show(command: Command, output: CommandOutput): void {
  write(render(output, globalsOf(command)))
}

/**
 * Writes to stdout. On a terminal, control characters are escaped, because keys, values, names and
 * error messages come from the cluster and cannot be trusted. Files and pipes receive the exact
 * bytes.
 */
export function write(text: Text): void {
  const isStyled = typeof text === 'object' && 'styled' in text
  const parts = (isStyled ? [text.styled] : typeof text === 'string' ? [text] : text).map((part) =>
    Buffer.from(process.stdout.isTTY && !isStyled ? printable(part, true) : part),
  )
  const bytes = Buffer.concat(parts)
  if (bytes.length > 0) process.stdout.write(bytes)
}

function render(output: CommandOutput, { writeOut, hex }: Globals): Text {
  const { simple, json, rows = () => [json()].flat() as object[] } = output
  switch (writeOut) {
    case 'simple':
      return simple()
    case 'json':
      return `${toGoJson(json())}\n`
    case 'jsonl':
      return rows()
        .map((row) => `${toGoJson(row)}\n`)
        .join('')
    case 'fields':
      return output.fields?.(hex) ?? formatFields(json())
    case 'table':
      return output.table?.() ?? tableOfRows(rows())
  }
}

/** Renders a table with a column for each property that occurs in any row. */
function tableOfRows(rows: readonly object[]): string {
  if (rows.length === 0) return ''
  const names = [...new Set(rows.flatMap((row) => Object.keys(row)))]
  const cells = rows.map((row) =>
    names.map((name) => cellOf((row as Readonly<Record<string, unknown>>)[name])),
  )
  return renderTable(names, cells)
}

function cellOf(value: unknown): string {
  if (value === undefined) return ''
  if (value instanceof Uint8Array) return printable(value)
  return typeof value === 'object' ? toGoJson(value) : String(value)
}
