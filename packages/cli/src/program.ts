/**
 * Defines and runs the CLI. To add a command `thing`:
 *
 * 1. Create `commands/thing.ts` and export `register(program)`. It defines the command with
 *    commander, adds examples with `example(…)`, and sets the action.
 * 2. Add it to `COMMANDS` below, under its help heading. The file is loaded only when the command
 *    runs, so it can use top-level imports freely.
 * 3. If it only reads, or needs no cluster, say so in target.ts. Otherwise, it names its target.
 * 4. Run `npm run generate` to add its help to docs/reference/cli.md.
 *
 * An action gets a client from `connect(command)` (connect.ts) and prints its result with
 * `show(command, output)` (output/show.ts), which handles `--write-out`. It throws a `CommandError`
 * for problems that the user must fix, and lets client errors propagate.
 */
import { Command, CommanderError, type Option } from 'commander'
import manifest from '../../../package.json' with { type: 'json' }
import { checkText, EXIT } from './errors.ts'
import { addGlobals, parseBoolean, rejectProfile } from './globals.ts'
import { overview } from './overview.ts'

/** `loadAll` returns the program with every command, which shell completion needs. */
type Load = () => Promise<{ register(program: Command, loadAll: () => Promise<Command>): void }>

/** The commands, grouped by their heading in the help. */
const COMMANDS: Readonly<Record<string, Readonly<Record<string, Load>>>> = {
  'Keys and values:': {
    get: () => import('./commands/get.ts'),
    put: () => import('./commands/put.ts'),
    del: () => import('./commands/del.ts'),
    watch: () => import('./commands/watch.ts'),
  },
  'Configuration:': {
    config: () => import('./commands/config.ts'),
  },
  'Set up and deploy:': {
    create: () => import('./commands/create.ts'),
    init: () => import('./commands/init.ts'),
    dev: () => import('./commands/dev.ts'),
    deploy: () => import('./commands/deploy.ts'),
    doctor: () => import('./commands/doctor.ts'),
  },
  'Coordination:': {
    txn: () => import('./commands/txn.ts'),
    increment: () => import('./commands/increment.ts'),
    lease: () => import('./commands/lease.ts'),
    lock: () => import('./commands/lock.ts'),
    elect: () => import('./commands/elect.ts'),
    settle: () => import('./commands/settle.ts'),
  },
  'Data tools:': {
    ls: () => import('./commands/ls.ts'),
    tail: () => import('./commands/tail.ts'),
    history: () => import('./commands/history.ts'),
    rollback: () => import('./commands/rollback.ts'),
    export: () => import('./commands/export.ts'),
    import: () => import('./commands/import.ts'),
  },
  'Clusters:': {
    clusters: () => import('./commands/clusters.ts'),
    member: () => import('./commands/member.ts'),
    replicas: () => import('./commands/replicas.ts'),
    endpoint: () => import('./commands/endpoint.ts'),
    'move-leader': () => import('./commands/move-leader.ts'),
    alarm: () => import('./commands/alarm.ts'),
    compaction: () => import('./commands/compaction.ts'),
    defrag: () => import('./commands/defrag.ts'),
    'cache-lifetime': () => import('./commands/cache-lifetime.ts'),
    upgrade: () => import('./commands/upgrade.ts'),
    verify: () => import('./commands/verify.ts'),
    fault: () => import('./commands/fault.ts'),
    etcd: () => import('./commands/etcd.ts'),
  },
  'Backups:': {
    backup: () => import('./commands/backup.ts'),
    restore: () => import('./commands/restore.ts'),
    rebuild: () => import('./commands/rebuild.ts'),
    snapshot: () => import('./commands/snapshot.ts'),
    recover: () => import('./commands/recover.ts'),
    migrate: () => import('./commands/migrate.ts'),
  },
  'Authentication:': {
    login: () => import('./commands/login.ts'),
    logout: () => import('./commands/logout.ts'),
    auth: () => import('./commands/auth.ts'),
    user: () => import('./commands/user.ts'),
    role: () => import('./commands/role.ts'),
    'api-key': () => import('./commands/api-key.ts'),
    'rotate-password': () => import('./commands/rotate.ts'),
  },
  'Other commands:': {
    completion: () => import('./commands/completion.ts'),
    version: () => import('./commands/version.ts'),
  },
}

const GROUPS = Object.entries(COMMANDS).map(
  ([heading, group]) => [heading, Object.keys(group)] as const,
)

const DESCRIPTION = `Quorate is a strongly consistent key-value store for Cloudflare Workers, with
etcd's v3 API.`

const FULL_HELP_FOOTER = `
You can also set global options with environment variables, such as
QUORATE_ENDPOINTS or ETCDCTL_ENDPOINTS.
Run "quorate help <command>" for a command's options and examples.`

/** Runs the command in `argv`. Rejects if the command fails. */
export async function run(argv: readonly string[]): Promise<void> {
  // `etcd` takes Go-style flags, some of which have the same names as our global flags.
  if (argv[0] === 'etcd') return (await import('./commands/etcd.ts')).runEtcd(argv.slice(1))
  for (const arg of argv) checkText(arg, 'an argument', EXIT.badArguments)
  try {
    // `help lease grant` is `lease grant --help`.
    const words = argv[0] === 'help' && argv.length > 1 ? [...argv.slice(1), '--help'] : argv
    const { operands } = addGlobals(new Command().exitOverride()).parseOptions([...words])
    if (process.env.QUORATE_PROFILE) rejectProfile('QUORATE_PROFILE', '--env and CLOUDFLARE_ENV')
    const program = (await programWith(operands[0])).hook('preAction', async (_, command) =>
      (await import('./target.ts')).beforeCommand(command),
    )
    if (words.includes('--all')) program.addHelpText('after', FULL_HELP_FOOTER)
    else program.helpInformation = () => overview(program.description(), GROUPS)
    const args = withPlainFlags(program, words)
    if (args.length === 0) program.outputHelp()
    else await program.parseAsync(args, { from: 'user' })
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error
    // Commander has already printed the message. Exit code 0 means that help was requested.
    process.exitCode = error.exitCode === 0 ? EXIT.success : exitCodeOf(error)
  }
}

/**
 * Builds the program with only the command called `name`. If there is no such command, all commands
 * are included.
 */
export async function programWith(name?: string): Promise<Command> {
  const program = addGlobals(new Command('quorate'))
    .description(DESCRIPTION)
    .version(manifest.version, '--version', 'print the CLI version')
    .addHelpCommand(
      new Command('help')
        .argument('[command]')
        .description('Show help for a command.')
        .helpGroup('Other commands:'),
    )
    .exitOverride()
    // List only the first sentence of each description. The command's own help has the rest.
    .configureHelp({
      optionDescription,
      subcommandTerm: (command) => command.name(),
      subcommandDescription: (command) => command.description().split(/(?<=\.)\s/, 1)[0] ?? '',
    })
  for (const [heading, group] of Object.entries(COMMANDS)) {
    const files = Object.entries(group).filter(
      ([commandName]) => name === undefined || commandName === name,
    )
    for (const { register } of await Promise.all(files.map(([, load]) => load()))) {
      program.commandsGroup(heading)
      register(program, () => programWith())
    }
  }
  return program.commands.length === 0 && name !== undefined ? programWith() : program
}

/** Describes an option without its environment variable, which the help footer explains once. */
function optionDescription({ description, argChoices, defaultValue, ...option }: Option): string {
  const value = option.defaultValueDescription ?? defaultValue
  const isPlain = value === undefined || value === '' || typeof value === 'boolean'
  const choices = argChoices === undefined ? '' : `: ${argChoices.join(', ')}`
  return `${description}${choices}${isPlain ? '' : ` (default: ${value})`}`
}

/**
 * Rewrites `--prefix=true` and `--interactive=false`, which etcdctl accepts but commander does not.
 */
function withPlainFlags(program: Command, argv: readonly string[]): string[] {
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length
  const options = allCommands(program).flatMap((command) => command.options)
  const known = new Set(options.map(({ long }) => long))
  // Leave options that take a value alone: in `--password=true`, `true` is the password.
  const valued = new Set(
    options.flatMap((option) => (option.required || option.optional ? option.long : [])),
  )
  const args = argv.slice(0, end).flatMap((arg) => {
    const [, name, value = ''] = /^--([\w-]+)=(\w+)$/.exec(arg) ?? []
    const [yes, no] = [`--${name}`, `--no-${name}`]
    const isOn = parseBoolean(value)
    if (isOn === undefined || valued.has(yes) || (!known.has(yes) && !known.has(no))) return [arg]
    const flag = isOn ? yes : no
    return known.has(flag) ? [flag] : []
  })
  return [...args, ...argv.slice(end)]
}

function allCommands(command: Command): Command[] {
  return [command, ...command.commands.flatMap(allCommands)]
}

function exitCodeOf({ code, message }: CommanderError): number {
  if (/Allowed choices/.test(message)) return EXIT.badFeature
  if (!/missingArgument|excessArguments|invalidArgument/.test(code)) return EXIT.error
  return message.startsWith('error: option') ? EXIT.error : EXIT.badArguments
}
