/**
 * Regions for member placement. Cloudflare treats a region as a hint and uses it only when it
 * creates the object.
 */
import { Code, EtcdError } from '../errors.ts'

/** All location hints that Cloudflare supports. */
export const REGIONS = [
  'wnam',
  'enam',
  'sam',
  'weur',
  'eeur',
  'apac',
  'apac-ne',
  'apac-se',
  'oc',
  'afr',
  'me',
] as const

export type Region = (typeof REGIONS)[number]

/** The region name for "no preference". The first call to the object determines its location. */
export const AUTO_REGION = 'auto'

export function isRegion(text: string): text is Region {
  return (REGIONS as readonly string[]).includes(text)
}

/**
 * Returns a region in its stored form, which is empty for `auto`. Throws an EtcdError for an
 * unknown region.
 */
export function parseRegion(text: string): string {
  if (text === AUTO_REGION) return ''
  if (isRegion(text)) return text
  throw new EtcdError(
    Code.InvalidArgument,
    `quorate: unknown region "${text.slice(0, 64)}". Valid regions: ${REGIONS.join(', ')}, ${AUTO_REGION}`,
  )
}

/** Returns the options for getting an object's stub. An unsupported region yields no hint. */
export function locationHintOptions(region: string): { readonly locationHint?: Region } {
  return isRegion(region) ? { locationHint: region } : {}
}
