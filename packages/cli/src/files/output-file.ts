import { realpathSync, statSync } from 'node:fs'
import { CommandError } from '../errors.ts'

/**
 * Resolves the path of an output file that will be replaced by an atomic rename. Throws if the path
 * exists and is not a regular file. Otherwise, the rename could replace a device such as
 * /dev/stdout for the whole machine.
 */
export function resolveOutputFile(path: string, exitCode?: number): string {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined) return path
  if (stats.isFile()) return realpathSync(path)
  throw new CommandError(`${path} exists and is not a regular file`, exitCode)
}
