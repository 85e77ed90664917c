/** Checks for two things that make every new isolate much slower to start (`bench -- startup`). */
import { fileURLToPath } from 'node:url'
import { buildSync } from 'esbuild'
import { describe, expect, test } from 'vitest'
import { WORKER_BUILD_OPTIONS } from '../../packages/server/src/runtime/bundle.ts'

describe.each(['src/worker/index.ts', 'packages/client/src/index.ts'])('%s', (entry) => {
  const { outputFiles } = buildSync({
    ...WORKER_BUILD_OPTIONS,
    absWorkingDir: fileURLToPath(new URL('../..', import.meta.url)),
    entryPoints: [entry],
    format: 'cjs',
    write: false,
  })
  const code = outputFiles[0]?.text ?? ''

  // To capture the error's stack, V8 would parse the whole bundle a second time.
  test('creates no error while it loads', () => {
    const messages: string[] = []
    class RecordedError extends Error {
      constructor(message: string) {
        super(message)
        messages.push(message)
      }
    }
    const module = { exports: {} }
    const require = () => ({ DurableObject: class {}, WorkerEntrypoint: class {} })
    new Function('module', 'require', 'Error', code)(module, require, RecordedError)
    expect(Object.keys(module.exports)).not.toEqual([])
    expect(messages).toEqual([])
  })

  // One such character makes V8 store the whole source with two bytes per character. esbuild
  // escapes them in strings, but not in regular expressions or in the comments inside a class.
  test('contains no character outside Latin-1', () => {
    expect(code.split('\n').filter((line) => /[\u0100-\uffff]/.test(line))).toEqual([])
  })
})
