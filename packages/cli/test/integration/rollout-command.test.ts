/** What `config rollout` does as a process. The driver is tested in ../rollout.test.ts. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { root } from '../../../../test/harness/processes.ts'
import { sharedCluster } from '../../../../test/harness/shared-deployment.ts'

const cluster = await sharedCluster()

test('does not exit with 0 if the reader of its output exits first', async () => {
  const bin = join(root, 'packages/cli/bin/quorate.js')
  const args = ['--endpoints', cluster.url, 'config', 'rollout', 'piped/', 'a=1', '--json']
  const child = spawn(process.execPath, [bin, ...args], { stdio: ['ignore', 'pipe', 'ignore'] })
  await once(child.stdout, 'data')
  child.stdout.destroy()
  expect(await once(child, 'exit')).toEqual([1, null])
})
