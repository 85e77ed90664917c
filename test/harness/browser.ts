/** The browser for tests that load pages. */
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { type Browser, chromium } from 'playwright-core'

/** Launches the browser at `$CHROMIUM`, or `chromium` from the PATH if the variable is unset. */
export function launchBrowser(): Promise<Browser> {
  const executablePath =
    process.env.CHROMIUM ||
    (process.env.PATH ?? '')
      .split(delimiter)
      .map((directory) => join(directory, 'chromium'))
      .find(existsSync)
  if (executablePath === undefined)
    throw new Error(
      'this test needs Chromium. Install it (on Debian: apt-get install chromium), or set CHROMIUM to the path of Chrome or Chromium',
    )
  return chromium.launch({ executablePath })
}
