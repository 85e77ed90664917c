/** The dashboard's pages and their parameters. This module does not need a browser. */
import type { Raw } from './keys/raw.ts'

export const SIMPLE_PAGES = ['overview', 'cluster', 'leases', 'access', 'operations'] as const

export type Route =
  | { readonly page: 'start' | 'unknown' | (typeof SIMPLE_PAGES)[number] }
  | {
      readonly page: 'keys'
      readonly prefix: Raw
      /** A substring to search for. */
      readonly query?: string
      /** Opens the form for a new key. */
      readonly isCreating?: boolean
    }
  | { readonly page: 'config'; readonly prefix: Raw; readonly query?: string }
  | { readonly page: 'key'; readonly key: Raw; readonly revision?: bigint }
  | { readonly page: 'changes'; readonly prefix: Raw }
  | { readonly page: 'revision'; readonly revision: bigint }
