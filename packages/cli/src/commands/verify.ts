import { type Command, InvalidArgumentError } from 'commander'
import { endpointUrls, resolveCredentials } from '../connect.ts'
import { EXIT } from '../errors.ts'
import { globalsOf, splitList } from '../globals.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { paintFor, warn } from '../output/terminal.ts'
import { withDeferredSignals } from '../signals.ts'
import { useTarget } from '../target.ts'
import { CHECK_NAMES, type Report, verify } from '../verify/run.ts'
import { type InitialMembers, initialMembersOptions } from './clusters.ts'

interface Options extends InitialMembers {
  readonly only?: readonly string[]
  readonly json?: boolean
}

const EXIT_CODES = { passed: EXIT.success, failed: EXIT.unhealthy, interrupted: EXIT.error }
const STYLES = { passed: 'green', failed: 'red', unknown: 'magenta' } as const

export function register(program: Command): void {
  const command = initialMembersOptions(program.command('verify'))
    .description(
      prose(`Test a deployment with a temporary cluster.

Creates a cluster with the same voters, read replicas and jurisdiction as the default cluster, tests
it for about five minutes, and deletes it. The last check waits for three of them. Other clusters are
not affected. Requires the root password. The checks are: ${CHECK_NAMES.join(', ')}.

Each check is passed, failed, or unknown if it could not be measured. Exits with code 5 if a check
fails, and with code 1 if the checks could not start or were interrupted.`),
    )
    .argument('[url]', "the deployment's URL (default: the first of --endpoints)")
    .option('--only <checks>', 'comma-separated checks to run, such as latency,sleep', parseChecks)
    .option('--json', 'print the report as JSON, like --write-out json')
    .action(async (url: string | undefined, options: Options) => {
      const { only = CHECK_NAMES, json = false, ...placement } = options
      if (json) program.setOptionValue('writeOut', 'json')
      if (url !== undefined) program.setOptionValueWithSource('endpoints', [url], 'cli')
      await useTarget(command)
      const globals = globalsOf(command)
      const [endpoint = ''] = endpointUrls(globals)
      const target = { ...globals, endpoints: [endpoint.replace(/\/+$/, '')] }
      await resolveCredentials(target)
      // A closed pipe must not end the process before it has deleted the cluster. For the same
      // reason, nothing is written to stdout until then.
      process.stderr.on('error', () => {})
      const onProgress = (text: string) => warn(`${text}\n`)
      const report = await withDeferredSignals((interrupt) =>
        verify(target, { only, placement, interrupt, onProgress }),
      )
      show(command, {
        simple: () => ({ styled: formatReport(report) }),
        json: () => report,
        rows: () => report.checks,
      })
      process.exitCode = EXIT_CODES[report.status]
    })
  example(
    command,
    'quorate --user root verify https://quorate.example.workers.dev',
    'quorate verify --only latency,concurrency --regions weur,eeur,enam --json',
  )
}

function parseChecks(text: string): string[] {
  const names = splitList(text)
  if (names.every((name) => CHECK_NAMES.includes(name))) return names
  throw new InvalidArgumentError(`Valid checks: ${CHECK_NAMES.join(', ')}.`)
}

function formatReport({ status, checks }: Report): string {
  const paint = paintFor(process.stdout)
  const width = Math.max(...checks.map(({ name }) => name.length))
  const lines = checks.map(
    ({ name, status, summary }) =>
      `${paint(STYLES[status], status.padEnd(7))}  ${name.padEnd(width)}  ${summary}\n`,
  )
  const counts = Object.keys(STYLES).map(
    (wanted) => `${checks.filter((check) => check.status === wanted).length} ${wanted}`,
  )
  return `${lines.join('')}\n${counts.join(', ')}${status === 'interrupted' ? ' (interrupted)' : ''}\n`
}
