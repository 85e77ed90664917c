/** Runs wrangler from PATH or from the project's node_modules. */
import { spawn } from 'node:child_process'
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { findTool } from '@quorate/server/toolchain'
import { CommandError } from '../errors.ts'
import { withTemporaryDir } from '../temporary.ts'

/** The folder in which wrangler runs, and the account that it uses. */
export interface WranglerContext {
  /** The folder that contains the code and wrangler.toml. */
  readonly folder: string
  /** The ID of the Cloudflare account. If undefined, wrangler chooses one or asks. */
  readonly account?: string | undefined
}

interface Run {
  /**
   * The text to send to wrangler's stdin. If omitted, wrangler may prompt in the terminal, for
   * example to log in.
   */
  readonly input?: string
  /** If true, wrangler's stdout is returned instead of shown, and wrangler does not prompt. */
  readonly capture?: boolean
}

/** An entry of the output file that wrangler writes for other programs. */
interface Report {
  readonly type: string
  readonly targets?: readonly string[]
  readonly version_id?: string | null
  readonly code?: unknown
}

interface Result {
  readonly stdout: string
  readonly reports: readonly Report[]
}

/** These are meant for the app. They would make wrangler rename or reject Quorate's Worker. */
const APP_VARIABLES = {
  CLOUDFLARE_ENV: undefined,
  WRANGLER_CI_OVERRIDE_NAME: undefined,
  WRANGLER_CI_MATCH_TAG: undefined,
}

export class WranglerError extends CommandError {
  /** The error code of the Cloudflare API, if wrangler reported one. */
  readonly apiCode: unknown

  constructor(command: string, apiCode: unknown) {
    super(
      `wrangler ${command} failed. See its output above.`,
      undefined,
      'Completed steps are kept. Fix the cause and run this command again.',
    )
    this.apiCode = apiCode
  }
}

/**
 * Returns a command that acts on the named Worker when the user runs it in the app's folder. The
 * app's environment selects the account. It is empty for the top level.
 */
export function wranglerCommand(
  { name, environment }: { readonly name: string; readonly environment: string | undefined },
  args: string,
): string {
  const command = `npx wrangler ${args} --name ${name}`
  if (environment === undefined) return command
  // With --env, the commands for secrets would append the environment to the Worker's name.
  return environment === '' ? `${command} --env=` : `CLOUDFLARE_ENV=${environment} ${command}`
}

/** Runs wrangler. Throws a WranglerError if it fails. */
export function runWrangler(
  context: WranglerContext,
  args: readonly string[],
  run: Run = {},
): Promise<Result> {
  return withTemporaryDir(async (dir) => {
    const file = join(dir, 'output')
    const { code, stdout } = await spawnWrangler(context, args, file, run)
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []
    const reports = lines.filter((line) => line !== '').map((line) => JSON.parse(line) as Report)
    if (code === 0) return { stdout, reports }
    const command = args.slice(0, args[0] === 'deploy' ? 1 : 2).join(' ')
    throw new WranglerError(command, reports.find(({ type }) => type === 'command-failed')?.code)
  })
}

async function spawnWrangler(
  { folder, account = process.env.CLOUDFLARE_ACCOUNT_ID }: WranglerContext,
  args: readonly string[],
  outputFile: string,
  { input, capture = false }: Run,
): Promise<{ readonly code: number | null; readonly stdout: string }> {
  const localBin = join(resolve('node_modules'), '.bin')
  const PATH = [process.env.PATH, localBin].join(delimiter)
  const program = PATH.split(delimiter)
    .map((dir) => join(dir, 'wrangler'))
    .find(existsSync)
  if (program !== undefined) findTool('wrangler', realpathSync(program))
  const child = spawn('wrangler', [...args], {
    cwd: folder,
    env: {
      ...process.env,
      ...APP_VARIABLES,
      PATH,
      CLOUDFLARE_ACCOUNT_ID: account,
      WRANGLER_OUTPUT_FILE_PATH: outputFile,
    },
    // Send wrangler's output to stderr, because stdout is reserved for the command's result.
    stdio: [input === undefined ? 'inherit' : 'pipe', capture ? 'pipe' : 2, 'inherit'],
    shell: process.platform === 'win32',
  })
  const exited = new Promise<number | null>((done, fail) => {
    child.on('error', fail)
    child.on('close', done)
  })
  child.stdin?.on('error', () => {})
  child.stdin?.end(input)
  const output = child.stdout === null ? '' : text(child.stdout)
  const code = await exited.catch(({ code, message }: NodeJS.ErrnoException) => {
    const isMissing = code === 'ENOENT'
    throw new CommandError(
      isMissing ? 'wrangler is not installed' : message,
      undefined,
      isMissing ? 'Install it with: npm install --save-dev wrangler' : undefined,
    )
  })
  return { code, stdout: await output }
}
