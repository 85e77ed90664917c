/** Detects a command that has matched nothing because `--prefix` was missing. */
import type { Client } from '@quorate/client'
import { Range } from '@quorate/client/rpc'
import { CommandError, EXIT } from './errors.ts'
import { warn } from './output/terminal.ts'
import { parseKeyRange } from './ranges.ts'

/** Reports whether a key does not exist, but has keys below it. Revision 0n is the current one. */
export async function isFolder(client: Client, key: string, revision = 0n): Promise<boolean> {
  const folder = parseKeyRange(key.replace(/\/?$/, '/'), undefined, { prefix: true })
  const first = { keys_only: true, limit: 1n, quorate_no_count: true }
  // The user may not be allowed to read these keys.
  const exists = (range: typeof folder) =>
    client.call(Range, { ...range, ...first, revision, serializable: true }).then(
      ({ kvs }) => kvs.length > 0,
      () => false,
    )
  return (await exists(folder)) && !(await exists({ key: Buffer.from(key) }))
}

export function missingPrefix(key: string): CommandError {
  const message = `nothing matched, because ${key} is not a key, but has keys below it`
  return new CommandError(message, EXIT.error, 'Add --prefix to include them.')
}

/** For etcdctl's commands, whose key need not exist. */
export async function hintPrefix(client: Client, key: string): Promise<void> {
  if (await isFolder(client, key))
    warn(`There are keys below ${key}. Add --prefix to include them.\n`)
}
