/** Runs other programs in the terminal. */
import { spawn } from 'node:child_process'
import { constants } from 'node:os'
import { CommandError } from './errors.ts'

interface RunOptions {
  readonly cwd?: string
  /** The program's whole environment. Defaults to that of this process. */
  readonly env?: NodeJS.ProcessEnv
  readonly stdin?: 'inherit' | 'ignore'
  /** Sends the program SIGTERM when it is aborted. */
  readonly signal?: AbortSignal
}

/** Runs a command and returns its exit code, which is 128 + N if signal N killed it. */
export async function runCommand(
  [program = '', ...args]: readonly string[],
  { stdin = 'inherit', ...options }: RunOptions,
): Promise<number> {
  try {
    return await new Promise((resolve, reject) => {
      spawn(program, args, { ...options, stdio: [stdin, 'inherit', 'inherit'] })
        .on('error', (error) => error.name === 'AbortError' || reject(error))
        .on('close', (code, signal) =>
          resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])),
        )
    })
  } catch (error) {
    throw new CommandError(`${program}: ${(error as Error).message}`)
  }
}
