import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { root, temporaryDir, waitFor } from '../../../../test/harness/processes.ts'

/**
 * Runs `wrangler dev` with these configurations, in the directory of the first, until the test
 * ends. Returns the URL of the first Worker.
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
    // Signal the whole process group, because killing only wrangler orphans its workerd. Follow up
    // with SIGKILL, because a workerd that is just starting misses the SIGTERM.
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
