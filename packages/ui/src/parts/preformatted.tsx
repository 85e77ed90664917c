import { clip } from '@quorate/client/internal'

/**
 * Longer lines are laid out in separate boxes of this many characters. A browser takes quadratic
 * time for a line of combining marks or of mixed writing directions.
 */
const CHUNK_CHARS = 1000
const CHUNKS = new RegExp(`[^\\n]{${CHUNK_CHARS}}|[^\\n]*\\n|[^\\n]+`, 'gu')

/** A scrollable block of preformatted text. Long text is cut off. */
export function Preformatted({ children }: { readonly children: string }) {
  const chunks = clip(children).match(CHUNKS) ?? []
  const isBox = (chunk: string) => chunk.length >= CHUNK_CHARS && !chunk.endsWith('\n')
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users need to scroll it.
    <pre class="value" tabIndex={0}>
      {chunks.some(isBox)
        ? chunks.map((chunk) => (isBox(chunk) ? <span>{chunk}</span> : chunk))
        : chunks.join('')}
    </pre>
  )
}
