/** Runs a local cluster. */
import { once } from 'node:events'
import { readdirSync, watch } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { connectPassive } from '@quorate/client/internal'
import { type Command, Option } from 'commander'
import { findProjectFile, loadProject } from '../config/project.ts'
import { APPLY_BY_HAND, syncProject } from '../config/sync.ts'
import { environmentFlag } from '../globals.ts'
import { example } from '../help.ts'
import { warn } from '../output/terminal.ts'
import { boundClusterUrl, defaultDataDir, isRemoteDev, projectSetup } from '../project/local.ts'
import { usageError } from '../ranges.ts'
import { runCommand } from '../spawn.ts'

/** Long enough for a new cluster's first election on a busy machine, in milliseconds. */
const SYNC_TIMEOUT_MS = 60_000
const SAVE_MS = 100
/** The folders beside quorate.config.ts from which it is likely to import. */
const SOURCE_FOLDERS = ['src', 'lib']

type Run = (words: readonly string[]) => Promise<number>

export function register(program: Command): void {
  const command = program
    .command('dev')
    .description(
      'Run a local cluster, with one process per member. Your Worker reaches it through its ' +
        'service binding. It gets the schemas and values files of quorate.config.ts. A command ' +
        'after "--" starts when the cluster is ready, and the two stop together.',
    )
    .usage('[options] [-- command...]')
    // The server parses its own options and prints its own help.
    .helpOption(false)
    .allowUnknownOption()
    .addOption(new Option('--sync <url>', 'used by this command for its child process').hideHelp())
    .argument('[options...]')
    .addHelpText('after', '\nRun "quorate dev --help" to list the options.')
    .action(async (_, { sync: url }: { readonly sync?: string }) => {
      if (url)
        return syncProject(connectPassive({ url, timeout: SYNC_TIMEOUT_MS }), await loadProject())
      // Commander drops the "--" if no unknown option precedes it.
      const end = process.argv.indexOf('--')
      const app = end < 0 ? [] : process.argv.slice(end + 1)
      const own = command.args.slice(0, command.args.length - app.length)
      return runDev(own.at(-1) === '--' ? own.slice(0, -1) : own, app, environmentFlag(command))
    })
  example(
    command,
    'quorate dev',
    'quorate dev -- wrangler dev',
    'quorate dev --port 4000 --regions weur,enam,apac --rtt world:weur',
  )
}

async function runDev(
  args: readonly string[],
  app: readonly string[],
  env?: string,
): Promise<void> {
  if (isRemoteDev(app.join(' ')))
    throw usageError(
      'with --remote, the app would use the deployed cluster instead of this one. Remove --remote, or run Wrangler without "quorate dev".',
    )
  const server = await import('@quorate/server')
  const project = projectSetup(env, app)
  const options = server.clusterOptions(args, {
    defaultDataDir,
    boundService: () => project.service,
  })
  if (options === null) return
  const appEnv = { ...process.env, CLOUDFLARE_ENV: project.environment }
  const hasApp = app.length > 0 || process.connected
  // The server changes both of these.
  const [cwd, umask] = [process.cwd(), process.umask()]
  const stopping = new AbortController()
  let running: Promise<unknown> | undefined
  const start = (words: readonly string[], env = process.env): Promise<number> => {
    const serverUmask = process.umask(umask)
    const exited = runCommand(words, { cwd, env, signal: stopping.signal })
    process.umask(serverUmask)
    running = Promise.allSettled([running, exited])
    return exited
  }
  const cluster = await server.clusterCommand(options, {
    readsStdin: app.length === 0,
    canJoin: hasApp,
    beforeStop: async () => {
      stopping.abort()
      await running
    },
  })
  if (cluster !== undefined) {
    const url = options.service ? await boundClusterUrl(cluster.url, project.cluster) : cluster.url
    await keepInSync(url, cwd, stopping.signal, start)
    // The Vite plugin waits for this message, and disconnects to stop the cluster.
    process.on('disconnect', () => cluster.stop(0))
    process.send?.({ url }, (error: Error | null) => error && cluster.stop(0))
    if (app.length > 0) await cluster.stop(await start(app, appEnv))
  }
  await once(process, 'beforeExit')
}

/**
 * Applies the project to a cluster, now and after every change. Each run is a new process, because
 * Node.js cannot unload the project's modules. A failure does not stop the cluster.
 */
async function keepInSync(url: string, cwd: string, signal: AbortSignal, run: Run): Promise<void> {
  const self = [process.execPath, ...process.execArgv, process.argv[1] ?? '']
  const file = findProjectFile(cwd)
  if (file === undefined) return
  if (!url.startsWith('http:')) return warn(`The cluster uses TLS. ${APPLY_BY_HAND}\n`)
  await runOnChange(dirname(file), signal, async () => {
    if ((await run([...self, 'dev', '--sync', url])) !== 0 && !signal.aborted)
      warn('The configuration was not fully applied. Save it to retry.\n')
  })
}

/** Runs `task` now, and again after source files in a directory change. Runs never overlap. */
async function runOnChange(directory: string, signal: AbortSignal, task: () => Promise<unknown>) {
  let last = task()
  let isQueued = false
  const onChange = (_: string, name: string | null): void => {
    if (isQueued || !/\.([cm]?[jt]s|json)$/.test(name ?? '')) return
    isQueued = true
    // An editor may save a file in several steps.
    last = Promise.allSettled([last, sleep(SAVE_MS)]).then(() => {
      isQueued = false
      return signal.aborted || task()
    })
  }
  // On Linux, a recursive watch loses track of a file once an editor has saved it by replacing it.
  for (const path of sourceDirectories(directory, SOURCE_FOLDERS))
    watch(path, { signal, persistent: false }, onChange).on('error', ({ message }) =>
      warn(`Cannot watch ${path}: ${message}\n`),
    )
  await last
}

/** Returns a directory and its descendants. `only` limits its own children to these names. */
function sourceDirectories(directory: string, only?: readonly string[]): string[] {
  const children = readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== 'node_modules')
    .filter(({ name }) => only?.includes(name) ?? true)
  return [directory, ...children.flatMap(({ name }) => sourceDirectories(join(directory, name)))]
}
