/** The browser in which pages are looked at. */
import { existsSync, writeSync } from 'node:fs'
import { delimiter, join } from 'node:path'

/** Debian's, or what `CHROMIUM` names; undefined: there is none, and whoever needs it is skipped. */
export const browser =
  process.env.CHROMIUM ||
  (process.env.PATH ?? '')
    .split(delimiter)
    .map((directory) => join(directory, 'chromium'))
    .find(existsSync)

// Shown in any case, though nothing has failed.
if (browser === undefined)
  writeSync(1, 'SKIPPED: no page was looked at: no chromium on the PATH, and none in CHROMIUM\n')
