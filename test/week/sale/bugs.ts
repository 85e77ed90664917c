/** The bugs for `npm test -- sale --plant NAME`. Each must be found by the rule that it breaks. */
import { APP, type Edit } from '../../harness/tickets.ts'
import type { Rule } from './judge.ts'

const bug = (breaks: Rule, from: string, to: string, file = APP) => ({ breaks, from, to, file })

export const BUGS: Readonly<Record<string, Edit & { readonly breaks: Rule }>> = {
  overwrite: bug('sold twice', ".if(op.compare(key, 'version', '==', 0))", ''),
  'keep-ttl': bug('lost sale', 'op.put(key, buyer),', 'op.put(key, buyer, { keepTTL: true }),'),
  recount: bug('wrong stock', ", op.compare(key, 'lease', '!=', 0)", ''),
  early: bug('early expiry', 'ttl: HOLD_SECONDS', 'ttl: HOLD_SECONDS - 3'),
  late: bug('late expiry', 'ttl: HOLD_SECONDS', 'ttl: HOLD_SECONDS * 2'),
  // This one shows only if a watch misses changes that are then compacted.
  'no-reload': bug('stale page', 'needsReload = true', '', 'packages/client/src/cache/mirror.ts'),
}
