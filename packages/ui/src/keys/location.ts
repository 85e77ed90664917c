/** Links to folders and keys. */
import { hrefOf } from '../router.ts'
import type { Raw } from './raw.ts'

export function folderHref(prefix: Raw, query = ''): string {
  return hrefOf({ page: 'keys', prefix, query })
}

export function keyHref(key: Raw, revision = 0n): string {
  return hrefOf({ page: 'key', key, revision })
}
