import { clip } from '@quorate/client/internal'

/** A scrollable block of preformatted text. Long text is cut off. */
export function Preformatted({ children }: { readonly children: string }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users need to scroll it.
    <pre class="value" tabIndex={0}>
      {clip(children)}
    </pre>
  )
}
