import { h } from 'preact'
import type { IconNode } from '../../vendor/lucide/icons.ts'

/** A decorative icon, in the color of the surrounding text. */
export function Icon({ of }: { readonly of: IconNode }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      {of.map(([tag, attributes]) => h(tag, attributes))}
    </svg>
  )
}
