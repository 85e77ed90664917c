import type { Command } from 'commander'
import manifest from '../../../../package.json' with { type: 'json' }
import { clusterFindings } from '../doctor/cluster.ts'
import type { Finding } from '../doctor/finding.ts'
import { projectFindings } from '../doctor/project.ts'
import { toolFindings } from '../doctor/tools.ts'
import { EXIT } from '../errors.ts'
import { environmentFlag } from '../globals.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { type Paint, paintFor, printable } from '../output/terminal.ts'
import { findDeployment, LOCAL, selectedEnvironment } from '../project/deployment.ts'

export function register(program: Command): void {
  const command = program
    .command('doctor')
    .description(
      prose(`Check your project and cluster for problems.

Checks configuration, bindings, regions, versions, clocks, file permissions, health and
authentication, and suggests a fix for each problem. Exits with code 5 if it finds an error.
With --env, it checks only that environment and its deployment.`),
    )
    .action(async () => {
      const env = wranglerEnvironment(command)
      const cluster = await clusterFindings(command, manifest.version, env)
      const findings = [
        ...toolFindings(process.cwd()),
        ...(await projectFindings(process.cwd(), cluster, env)),
        ...cluster.findings,
      ]
      const paint = paintFor(process.stdout)
      show(command, {
        simple: () => ({
          styled: findings.map((finding) => formatFinding(finding, paint)).join(''),
        }),
        json: () => findings,
      })
      if (findings.some(({ state }) => state === 'failed')) process.exitCode = EXIT.unhealthy
    })
  example(command, 'quorate doctor', 'quorate --endpoints https://quorate.example.com doctor')
}

/** Returns the one Wrangler environment to check. Empty if all of them are checked. */
function wranglerEnvironment(command: Command): string | undefined {
  const name = selectedEnvironment(environmentFlag(command))
  return name && (name === LOCAL ? '' : findDeployment(name).environment)
}

const SYMBOLS = { passed: ['green', '✓'], warning: ['magenta', '?'], failed: ['red', '✗'] } as const

function formatFinding({ state, message, advice }: Finding, paint: Paint): string {
  const [style, sign] = SYMBOLS[state]
  const rest = advice ? advice.split('\n').map((line) => `  ${printable(line)}\n`) : []
  return `${paint(style, sign)} ${printable(message)}\n${rest.join('')}`
}
