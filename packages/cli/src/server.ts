/** Loads @quorate/server only when it is needed. */
import { createRequire } from 'node:module'
import { CommandError } from './errors.ts'

export function loadServer(): Promise<typeof import('@quorate/server')> {
  try {
    createRequire(import.meta.url).resolve('workerd')
  } catch {
    throw new CommandError(
      'workerd, the runtime for the members, is not installed',
      undefined,
      'Install it with: npm install --save-dev workerd',
    )
  }
  return import('@quorate/server')
}
