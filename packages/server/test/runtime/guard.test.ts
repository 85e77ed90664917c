import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'

const GUARD = fileURLToPath(new URL('../../src/runtime/guard.sh', import.meta.url))
/** A shell's exit code for a child that SIGKILL ended. */
const KILLED = 128 + 9

test('kills its child if the parent was gone before the guard started', async () => {
  // The outer shell delays the guard until both pipes are closed.
  const guard = spawn('/bin/sh', ['-c', 'read -r _; exec /bin/sh "$0" sleep 60', GUARD], {
    stdio: ['pipe', 'ignore', 'ignore', 'pipe'],
  })
  guard.stdio[3]?.destroy().once('close', () => guard.stdin?.end())
  expect(await once(guard, 'exit')).toEqual([KILLED, null])
})
