/** What the key table keeps of a value. */
import type { Entry } from '@quorate/client'
import { isJsonContainer } from '@quorate/client/internal'
import { decodeText, hex, previewValue } from './raw.ts'

export type ValueType = 'Boolean' | 'Number' | 'JSON' | 'Text' | 'Binary'

export interface Summary {
  readonly type: ValueType
  /** The start of the value, on one line. */
  readonly preview: string
  readonly size: number
  readonly lease: bigint
}

const PREVIEW_BYTES = 120
const HEX_PREVIEW_BYTES = 16

export function summarize({ value, lease }: Pick<Entry, 'value' | 'lease'>): Summary {
  const size = value.length
  const text = decodeText(value)
  if (text === null) {
    const digits = Array.from(value.subarray(0, HEX_PREVIEW_BYTES), hex).join(' ')
    return { type: 'Binary', preview: digits + (size > HEX_PREVIEW_BYTES ? '…' : ''), size, lease }
  }
  const start = text.slice(0, 8 * PREVIEW_BYTES)
  const line = new TextEncoder().encode(start.replace(/[\t\n\r][\t\n\r ]*/g, ' '))
  const isCut = line.length > PREVIEW_BYTES || start.length < text.length
  const preview = previewValue(line, PREVIEW_BYTES) + (isCut ? '…' : '')
  return { type: typeOf(text), preview, size, lease }
}

function typeOf(text: string): ValueType {
  if (text === 'true' || text === 'false') return 'Boolean'
  if (/^-?\d+(?:\.\d+)?$/.test(text)) return 'Number'
  return isJsonContainer(text) ? 'JSON' : 'Text'
}
