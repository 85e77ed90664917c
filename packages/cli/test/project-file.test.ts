/** Which `quorate.config.ts` the CLI is willing to run. */
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryDir } from '../../../test/harness/processes.ts'
import { findProjectFile } from '../src/config/project.ts'

test.each(['.git', 'package.json', 'wrangler.toml', 'a public folder'])(
  'the search ends at %s',
  (end) => {
    const dir = temporaryDir(onTestFinished)
    const [file, start] = [join(dir, 'quorate.config.mjs'), join(dir, 'app/src')]
    mkdirSync(start, { recursive: true, mode: 0o755 })
    writeFileSync(file, '')
    expect(findProjectFile(start)).toBe(file)
    if (end === 'a public folder') chmodSync(dir, 0o1777)
    else writeFileSync(join(dir, 'app', end), '')
    expect(findProjectFile(start)).toBeUndefined()
  },
)
