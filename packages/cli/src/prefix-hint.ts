import type { Client } from '@quorate/client'
import { Range } from '@quorate/client/rpc'
import { warn } from './output/terminal.ts'
import { parseKeyRange } from './ranges.ts'

/** On a terminal, suggests `--prefix` if there are keys below a key that had no result. */
export async function hintPrefix(client: Client, key: string): Promise<void> {
  if (!process.stdout.isTTY || !process.stderr.isTTY) return
  const folder = parseKeyRange(key.replace(/\/?$/, '/'), undefined, { prefix: true })
  // The user may not be allowed to read the folder.
  const below = await client
    .call(Range, { ...folder, keys_only: true, limit: 1n })
    .catch(() => null)
  if (below?.kvs.length) warn(`There are keys below ${key}. Add --prefix to include them.\n`)
}
