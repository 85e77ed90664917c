import { realpathSync, statSync } from 'node:fs'
import { CommandError } from '../errors.ts'

/**
 * Resolves the target of an atomic write by rename. Throws unless it is a regular file or missing,
 * because the rename would replace a device such as /dev/stdout for the whole machine.
 */
export function resolveOutputFile(path: string, exitCode?: number): string {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined) return path
  if (stats.isFile()) return realpathSync(path)
  throw new CommandError(`${path} exists and is not a regular file`, exitCode)
}
