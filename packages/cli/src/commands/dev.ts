/** Runs a local cluster. */
import { once } from 'node:events'
import { existsSync, readdirSync, watch } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Command } from 'commander'
import { parseSource } from '../config/load.ts'
import { CommandError } from '../errors.ts'
import { readItems } from '../files/index.ts'
import { example } from '../help.ts'
import { warn } from '../output/terminal.ts'
import { environmentOption } from '../project/environment.ts'
import { boundClusterUrl, defaultDataDir, projectSetup } from '../project/local.ts'
import { usageError } from '../ranges.ts'
import { loadServer } from '../server.ts'
import { runCommand } from '../spawn.ts'

const SEED_TIMEOUT_MS = 60_000
const RETRY_MS = 200
const SAVE_MS = 100

export function register(program: Command): void {
  const command = program
    .command('dev')
    .description(
      'Run a local cluster, with one process per member. Your Worker reaches it through its ' +
        'service binding. A command after "--" starts when the cluster is ready, and the two ' +
        'stop together.',
    )
    .usage('[options] [-- command...]')
    // The server parses its own options and prints its own help.
    .helpOption(false)
    .allowUnknownOption()
    .addOption(environmentOption('Wrangler environment whose binding to serve'))
    .argument('[options...]')
    .addHelpText('after', '\nRun "quorate dev --help" to list the options.')
    .action((_, { env }: { readonly env?: string }) => {
      // Commander drops the "--" if no unknown option precedes it.
      const end = process.argv.indexOf('--')
      const app = end < 0 ? [] : process.argv.slice(end + 1)
      const own = command.args.slice(0, command.args.length - app.length)
      return runDev(own.at(-1) === '--' ? own.slice(0, -1) : own, app, env)
    })
  example(
    command,
    'quorate dev',
    'quorate dev --schema shop/=src/config.ts --seed seed.json -- wrangler dev',
    'quorate dev --port 4000 --regions weur,enam,apac --rtt world:weur',
  )
}

async function runDev(
  args: readonly string[],
  app: readonly string[],
  env?: string,
): Promise<void> {
  const server = await loadServer()
  const project = projectSetup(env, app)
  const options = server.clusterOptions(args, {
    defaultDataDir,
    boundService: () => project.service,
  })
  if (options === null) return
  const { seed: file } = options
  if (file === '-') throw usageError('--seed requires a file, and cannot read stdin')
  // Report a bad file before anything is started.
  if (typeof file === 'string') await readItems(file, undefined)
  const schemas = (options.schemas ?? []).map(parseSchemaFlag)
  const hasApp = app.length > 0 || process.connected
  if (hasApp && project.embedsCluster)
    warn('This app embeds its own cluster, so it does not need "quorate dev" or the Vite plugin.\n')
  // The server changes both of these.
  const [cwd, umask] = [process.cwd(), process.umask()]
  const stopping = new AbortController()
  let running: Promise<unknown> | undefined
  const start = (words: readonly string[], env: NodeJS.ProcessEnv): Promise<number> => {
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
    const cli = (...args: string[]): Promise<number> => {
      const self = [process.execPath, ...process.execArgv, process.argv[1] ?? '']
      // The user's variables may select another cluster or user.
      const env = Object.entries(process.env).filter(([name]) => !/^(QUORATE|ETCDCTL)_/.test(name))
      const flags = ['--endpoints', url, '--command-timeout', `${SEED_TIMEOUT_MS}ms`]
      return start([...self, ...flags, ...args], Object.fromEntries(env))
    }
    const needsSeed = typeof file === 'string' && (await isUnused(url))
    // A schema that cannot be published does not stop the cluster, which is needed to fix values.
    for (const { prefix, source, directory } of schemas)
      await runOnChange(directory, stopping.signal, () => cli('config', 'publish', prefix, source))
    if (needsSeed) {
      const code = await cli('import', '--batches', file)
      if (code !== 0) {
        warn('The seed may be incomplete. Fix the file, and delete the data directory to retry.\n')
        await cluster.stop(code)
      }
    }
    // The Vite plugin waits for this message, and disconnects to stop the cluster.
    process.on('disconnect', () => cluster.stop(0))
    process.send?.({ url }, (error: Error | null) => error && cluster.stop(0))
    const appEnv = { ...process.env, CLOUDFLARE_ENV: project.environment }
    if (app.length > 0) await cluster.stop(await start(app, appEnv))
  }
  await once(process, 'beforeExit')
}

function parseSchemaFlag(flag: string) {
  const [, prefix, source] = /^((?:.*?\/)?)=(.+)$/.exec(flag) ?? []
  if (prefix === undefined || source === undefined)
    throw usageError('--schema requires a prefix and a file, such as shop/=src/config.ts')
  const { file } = parseSource(source)
  if (!existsSync(file)) throw usageError(`--schema: ${file} does not exist`)
  return { prefix, source, directory: dirname(file) }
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
  for (const path of sourceDirectories(directory))
    watch(path, { signal, persistent: false }, onChange).on('error', ({ message }) =>
      warn(`Cannot watch ${path}: ${message}\n`),
    )
  await last
}

/** Returns a directory and its descendants, except below a project's root, which has too many. */
function sourceDirectories(directory: string): string[] {
  const entries = readdirSync(directory, { withFileTypes: true })
  if (entries.some(({ name }) => ['node_modules', 'package.json'].includes(name)))
    return [directory]
  const children = entries.filter((entry) => entry.isDirectory())
  return [directory, ...children.flatMap(({ name }) => sourceDirectories(join(directory, name)))]
}

/** Reports whether no key has ever been written to the cluster. Waits for its first election. */
export async function isUnused(url: string): Promise<boolean> {
  const request = { method: 'POST', body: '{"key":"AA=="}' }
  const read = () => fetch(`${url}/v3/kv/range`, request).catch(() => undefined)
  const deadline = performance.now() + SEED_TIMEOUT_MS
  let response = await read()
  while (response !== undefined && response.status >= 500 && performance.now() < deadline) {
    await response.body?.cancel()
    await sleep(RETRY_MS)
    response = await read()
  }
  if (!response?.ok)
    throw new CommandError(
      '--seed cannot read the cluster. It does not support TLS or authentication.',
      undefined,
      'Start the cluster without --seed, and run "quorate import".',
    )
  return ((await response.json()) as { header: { revision: string } }).header.revision === '1'
}
