/** The command after `config publish --`, which deploys the app. */
import type { Command } from 'commander'
import { environmentFlag } from '../globals.ts'
import {
  builtEnvironment,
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
  const built = builtEnvironment()
  if (built && !name)
    throw usageError(`the app was built for ${built}. Add --env ${built}, or build it again.`)
  const deployment = findDeployment(name)
  // Wrangler would ignore --env, and deploy the top level's Worker.
  if (built === '' && deployment.environment !== '')
    throw usageError(`the app was built for the top level. Build it with CLOUDFLARE_ENV=${name}.`)
  // The command's --env counts as ours, so that it overrides variables.
  if (flag !== undefined) command.parent?.parent?.setOptionValue('env', [flag])
  const env = {
    ...process.env,
    ...(name !== undefined && { CLOUDFLARE_ENV: deployment.environment }),
  }
  return {
    deployment,
    isDryRun: isDryRun(words),
    /** Returns the command's exit code. */
    run: () => withDeferredSignals((signal) => runCommand(words, { env, signal })),
  }
}

/** Reports whether Wrangler would deploy nothing. */
function isDryRun(words: readonly string[]): boolean {
  const line = ` ${words.filter((word) => !/\s/.test(word)).join(' ')} `
  const last = line.match(/ --(no-)?dry-run([= ](true|false))?(?= )/g)?.at(-1)
  return / (--help|-h) /.test(line) || (last !== undefined && !/no-|false/.test(last))
}
