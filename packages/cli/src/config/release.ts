/** The command after `config publish --`, which deploys the app. */
import type { Command } from 'commander'
import { environmentFlag } from '../globals.ts'
import { shellWord } from '../output/shell.ts'
import {
  builtEnvironment,
  type Deployment,
  findDeployment,
  LOCAL,
  selectedEnvironment,
} from '../project/deployment.ts'
import { environmentsIn } from '../project/environment.ts'
import { usageError } from '../ranges.ts'
import { withDeferredSignals } from '../signals.ts'
import { runCommand } from '../spawn.ts'

/** Returns the words after "--". Commander has merged them into the command's arguments. */
export function commandAfterDashes(command: Command): string[] {
  if (command.parent) return commandAfterDashes(command.parent)
  const { rawArgs } = command as Command & { readonly rawArgs: readonly string[] }
  return rawArgs.includes('--') ? rawArgs.slice(rawArgs.indexOf('--') + 1) : []
}

/** Returns the deployment that the app will read once `words` has run, and a function to run it. */
export function planRelease(command: Command, words: readonly string[]) {
  const own = environmentFlag(command)
  const [flag, other] = new Set([...environmentsIn(words), ...(own === undefined ? [] : [own])])
  if (other !== undefined) throw usageError(`--env is both "${flag}" and "${other}". Use one.`)
  const name = selectedEnvironment(flag)
  if (name === LOCAL) throw usageError('with a command, the target must be a deployment')
  const isDry = isDryRun(words)
  checkNpm(name, isDry || command.opts().dryRun)
  const deployment = findDeployment(name)
  checkBuild(name, deployment)
  checkWrangler(words, deployment, own !== undefined)
  // The command's --env counts as ours, so that it overrides variables.
  if (flag !== undefined) command.parent?.parent?.setOptionValue('env', [flag])
  const { environment } = deployment
  const env = { ...process.env, ...(name !== undefined && { CLOUDFLARE_ENV: environment }) }
  const variable = name === undefined ? '' : `CLOUDFLARE_ENV=${environment} `
  return {
    deployment,
    isDryRun: isDry,
    /** The shell command that deploys the same Worker without publishing. */
    byItself: `${variable}npx ${words.map(shellWord).join(' ')}`,
    /** Returns the command's exit code. */
    run: () => withDeferredSignals((signal) => runCommand(words, { env, signal })),
  }
}

/** Without a "--", npm takes a script's flags as its own, and passes them on only as variables. */
function checkNpm(name: string | undefined, isDry: boolean): void {
  const { npm_config_env: env, npm_config_dry_run: dryRun } = process.env
  const kept = env && env !== name ? '--env' : dryRun === 'true' && !isDry && '--dry-run'
  if (kept) throw usageError(`npm has kept ${kept} for itself. Put "--" before it.`)
}

/** Wrangler deploys a framework's last build, whatever environment is selected now. */
function checkBuild(name: string | undefined, { environment }: Deployment): void {
  const built = builtEnvironment()
  if (built === undefined || built === environment) return
  const how = environment ? `with CLOUDFLARE_ENV=${environment}` : 'without CLOUDFLARE_ENV'
  const advice = name ? `Build it ${how}` : `Add --env ${built}, or build it again`
  throw usageError(`the app was built for ${built || 'the top level'}. ${advice}.`)
}

/** Throws if Wrangler could deploy a Worker that does not belong to this deployment. */
function checkWrangler(words: readonly string[], deployment: Deployment, isNamed: boolean): void {
  const { key, environment, isKnown } = deployment
  if (!isKnown || (environment === '' && environmentsIn(words).some(Boolean)))
    throw usageError(
      `the Wrangler file has no environment "${key.env}", so Wrangler would not deploy your app's Worker. To deploy the top level, omit --env.`,
    )
  const start = words.findIndex((word) => /(^|\/)(wrangler|opennextjs-cloudflare)(@|$)/.test(word))
  const args = start < 0 ? [] : words.slice(start + 1)
  const other = args.find((word) =>
    /^(-[ce][^=]|(--?c|--(config|cwd|name|env-file))(=|$))/.test(word),
  )
  if (other !== undefined && !isNamed)
    throw usageError(
      `cannot tell which deployment the app uses with ${other}. Name it with --env before the "--".`,
    )
  // pnpm passes on the "--" that npm needs.
  if (words[start]?.includes('wrangler') && args.includes('--') && isDryRun(args))
    throw usageError('Wrangler would ignore --dry-run after its "--", and deploy. Omit that "--".')
}

/** Reports whether Wrangler would deploy nothing. */
function isDryRun(words: readonly string[]): boolean {
  const line = ` ${words.filter((word) => !/\s/.test(word)).join(' ')} `
  const last = line.match(/ --(no-)?dry(-r|R)un([= ](true|false))?(?= )/g)?.at(-1)
  return / (--help|-h) /.test(line) || (last !== undefined && !/no-|false/.test(last))
}
