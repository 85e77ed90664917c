/** `wrangler dev`, as a person starts it. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { root, temporaryDir, waitFor } from '../../../../test/harness/processes.ts'

/**
 * Starts the Workers of these configurations, in the folder of the first, until the test is over;
 * returns the first's URL.
 */
export async function wranglerDev(...configs: readonly [string, ...string[]]): Promise<string> {
  const dir = temporaryDir((cleanUp) => onTestFinished(cleanUp))
  const options = ['--port', '0', '--persist-to', dir, '--inspector-port', '0']
  const child = spawn(
    join(root, 'node_modules/.bin/wrangler'),
    [
      'dev',
      ...configs.flatMap((path) => ['-c', path]),
      ...options,
      '--show-interactive-dev-session=false',
    ],
    {
      cwd: dirname(configs[0]),
      env: { ...process.env, WRANGLER_SEND_METRICS: 'false', CI: '1', NO_COLOR: '1' },
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
    },
  )
  onTestFinished(async () => {
    if (child.pid === undefined) return
    const exited = child.exitCode === null && child.signalCode === null && once(child, 'exit')
    // The whole group: it leaves its workerd behind where it is ended alone, and one that it starts
    // at that moment hears of nothing.
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      try {
        process.kill(-child.pid, signal)
      } catch {
        return
      }
      await exited
    }
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (output += text))
  const ready = () => /Ready on (http:\S+)\s/.exec(output)?.[1]
  await waitFor(() => ready() !== undefined || child.exitCode !== null, 90_000)
  const url = ready()
  if (url === undefined) throw new Error(`wrangler dev did not start:\n${output}`)
  return url
}
