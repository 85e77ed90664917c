/** The server's commands. Each parses its arguments, runs, and reports errors. */
import { TlsFileError } from '@quorate/grpc'
import { ETCD_VERSION } from '../../../src/version.ts'
import { HELP, OptionError, type Options, type Project, parseOptions } from './cluster/options.ts'
import { PortUnavailableError } from './cluster/ports.ts'
import { DistancesError } from './cluster/rtt.ts'
import { type Host, type LocalCluster, StartError, startCluster } from './cluster/start.ts'
import { FlagError, HELP as MEMBER_HELP, readFlags } from './member/flags.ts'
import { runMember } from './member/run.ts'
import { DataDirError } from './runtime/data-dir.ts'
import { ToolchainError } from './runtime/toolchain.ts'

/**
 * Expected errors, which are printed with only their message. All other errors are printed with a
 * stack trace.
 */
const EXPECTED = [
  DataDirError,
  DistancesError,
  FlagError,
  OptionError,
  PortUnavailableError,
  StartError,
  TlsFileError,
  ToolchainError,
]

/** Parses the arguments of `npm start` or `quorate dev`. Returns null if it printed the help. */
export function clusterOptions(args: readonly string[], project?: Project): Options | null {
  try {
    const options = parseOptions(args, process.env, project)
    if (options !== 'help') return options
    process.stdout.write(HELP)
    return null
  } catch (error) {
    if (error instanceof OptionError || error instanceof DataDirError) exitWith('quorate', error)
    throw error
  }
}

/** `npm start` and `quorate dev`. */
export function clusterCommand(options: Options, host?: Host): Promise<LocalCluster | undefined> {
  return startCluster(options, host).catch((error) => exitWith('quorate', error))
}

/** `quorate etcd`. */
export async function memberCommand(args: readonly string[]): Promise<void> {
  try {
    const warnings: string[] = []
    const flags = readFlags(args, process.env, (warning) => warnings.push(warning))
    if (flags === 'help') process.stdout.write(MEMBER_HELP)
    else if (flags === 'version') process.stdout.write(`etcd Version: ${ETCD_VERSION}\nQuorate\n`)
    else await runMember(flags, warnings)
  } catch (error) {
    exitWith('quorate etcd', error)
  }
}

function exitWith(command: string, error: unknown): never {
  process.stderr.write(`${command}: ${describe(error)}\n`)
  process.exit(error instanceof FlagError ? error.exitCode : 1)
}

function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  // A failed system call, such as a write to a full disk, is not a bug either.
  const isExpected = 'syscall' in error || EXPECTED.some((kind) => error instanceof kind)
  return isExpected ? error.message : (error.stack ?? error.message)
}
