/** Runs the user's commands for `lock` and `watch`. */
import { spawn } from 'node:child_process'
import { constants } from 'node:os'
import { CommandError } from './errors.ts'

/**
 * Runs a command with extra environment variables and returns its exit code. Sends it SIGTERM when
 * `end` is aborted.
 */
export async function runCommand(
  [program = '', ...args]: readonly string[],
  environment: Readonly<Record<string, string>>,
  end?: AbortSignal,
): Promise<number> {
  try {
    return await new Promise((resolve, reject) => {
      const child = spawn(program, args, {
        stdio: ['ignore', 'inherit', 'inherit'],
        env: { ...process.env, ...environment },
      })
      const stop = (): void => void child.kill()
      if (end?.aborted) stop()
      else end?.addEventListener('abort', stop)
      child.on('error', reject)
      child.on('exit', (code, signal) =>
        resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])),
      )
    })
  } catch (error) {
    throw new CommandError(`${program}: ${(error as Error).message}`)
  }
}
