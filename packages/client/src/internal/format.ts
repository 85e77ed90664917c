/** Formats stored values for display. They may be hostile, so time and output are bounded. */

/**
 * Matches JSON tokens: strings, punctuation, numbers and literals. A string need not be closed,
 * which keeps the search linear in text that is cut off.
 */
export const JSON_TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"?|[{}[\],:]|[^\s{}[\],:"]+/g

/** Deeper JSON is treated as text, so that it never reaches recursive code. */
const MAX_DEPTH = 64
/** Indentation may make JSON this many times as long, plus `SPARE_CHARS`. */
const MAX_GROWTH = 4
const SPARE_CHARS = 100_000

const MAX_SHOWN_CHARS = 200_000
const MAX_SHOWN_LINES = 10_000

export function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

/** Reports whether the text is a JSON object or array. */
export function isJsonContainer(text: string): boolean {
  return /^\s*[[{]/.test(text) && isJson(text)
}

/** Removes the whitespace between the tokens of valid JSON. */
export function minifyJson(json: string): string {
  return (json.match(JSON_TOKENS) ?? []).join('')
}

/**
 * Indents a JSON object or array without changing its tokens, because parsing and serializing it
 * would round large numbers and drop duplicate keys. Returns null for any other text, and for JSON
 * that is nested too deeply or would grow too much.
 */
export function indentJson(text: string): string | null {
  if (!isJsonContainer(text)) return null
  const maxLength = MAX_GROWTH * text.length + SPARE_CHARS
  let [indented, previous, depth] = ['', '', 0]
  for (const token of text.match(JSON_TOKENS) ?? []) {
    const isFirst = previous === '{' || previous === '['
    const isEnd = token === '}' || token === ']'
    depth += Number(isFirst) - Number(isEnd)
    // An empty object or array stays on one line.
    if (isFirst !== isEnd || previous === ',') indented += `\n${'  '.repeat(depth)}`
    indented += token === ':' ? ': ' : token
    if (depth > MAX_DEPTH || indented.length > maxLength) return null
    previous = token
  }
  return indented
}

/**
 * Returns as much of the text as a terminal or a page can show without stalling, and a note if
 * there is more. `style` is applied to the part that is kept.
 */
export function clip(text: string, style = (kept: string) => kept): string {
  const kept = text.slice(0, MAX_SHOWN_CHARS).split('\n', MAX_SHOWN_LINES).join('\n')
  const rest = text.length - kept.length
  return style(kept) + (rest === 0 ? '' : `… (${rest.toLocaleString('en')} more characters)`)
}
