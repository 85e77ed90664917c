/** What `quorate deploy` is to do, and how it reports the outcome. */
import { QuorateError } from '@quorate/client'
import { DEFAULT_CLUSTER } from '../../../../src/cluster/names.ts'
import { CommandError, EXIT } from '../errors.ts'
import type { Globals } from '../globals.ts'
import { deployCommand, readApp } from '../init/app.ts'
import type { Login } from '../logins.ts'
import { shellWord } from '../output/shell.ts'
import type { serviceEntry } from '../project/binding.ts'
import type { Deployment } from '../project/deployment.ts'

/** The parsed command line. A field is undefined if its flag was not passed. */
export interface Plan {
  readonly globals: Globals
  readonly name: string
  readonly deployment: Deployment
  /** The environment's saved login, if it is for this Worker. */
  readonly login: Login | undefined
  /** Whether this is the Worker that `--env` should reach, so that its login may be saved. */
  readonly isEnvironmentWorker: boolean
  /** The app's Wrangler environment. Empty for the top level. */
  readonly environment: string
  /** The `account_id` of that environment. A service binding works only within one account. */
  readonly account: string | undefined
  readonly isProduction: boolean
  readonly cluster: string
  readonly keepWarm: string | undefined
  readonly home: string | undefined
  /** Lines that describe the placement for `home`. */
  readonly estimates: readonly string[]
  readonly regions: readonly string[] | undefined
  readonly replicas: readonly string[] | undefined
  readonly jurisdiction: string | undefined
  readonly password: string | undefined
  /** The address of an existing deployment. */
  readonly url: string | undefined
  readonly binding: ReturnType<typeof serviceEntry>
  /** Whether to create the binding's user even if the cluster already exists. */
  readonly wantsUser: boolean
}

export interface DeployResult {
  readonly url: string | undefined
  /** The root password, if this run set it. */
  readonly password?: string | undefined
  /** Whether the environment has a saved login for this Worker. */
  readonly isSaved: boolean
  readonly notes: readonly string[]
}

/**
 * Creates the error for a setup step that failed after the upload. If the password was generated,
 * the error includes it.
 */
export function setupError(error: unknown, plan: Plan, url = '<url>', password?: string): unknown {
  if (!(error instanceof CommandError || error instanceof QuorateError)) return error
  // The same flags would fail again.
  if (error instanceof CommandError && error.exitCode === EXIT.badArguments) return error
  const retryCommand = [
    `quorate --endpoints ${url} --cluster-name ${plan.cluster}`,
    `--password=${plan.password === undefined && password ? password : '<password>'} deploy --name ${plan.name}`,
    ...(plan.environment ? [`--env ${shellWord(plan.environment)}`] : []),
    ...(plan.regions ? [`--regions ${plan.regions}`] : []),
    ...(plan.replicas ? [`--replicas ${plan.replicas.join() || 'none'}`] : []),
    ...(plan.jurisdiction ? [`--jurisdiction ${plan.jurisdiction}`] : []),
    ...(plan.wantsUser ? [`--app-user ${plan.binding.props.user}`] : []),
  ]
  return new CommandError(
    `The Worker is deployed, but its setup failed: ${error.message}`,
    EXIT.error,
    `To finish it, run: ${retryCommand.join(' ')}`,
  )
}

export function formatResult(plan: Plan, { url, password, isSaved, notes }: DeployResult): string {
  const { name, environment, cluster, binding, deployment } = plan
  const target = `--env ${deployment.key.env}`
  const envFlag = environment && ` --env ${environment}`
  const isBoundCluster = cluster === (deployment.cluster ?? DEFAULT_CLUSTER)
  const clusterFlag = isBoundCluster ? '' : ` --cluster-name ${cluster}`
  const login = `quorate login ${url === undefined ? '<url>' : shellWord(url)} ${target}${clusterFlag}`
  const init = `quorate init --service ${name}${envFlag} --app-user ${binding.props.user}${clusterFlag}`
  const steps = [
    ...(deployment.service === name ? [] : [['Bind your app', init]]),
    ...(isSaved ? [] : [['Log in', login]]),
    ['Deploy your app', deployCommand(readApp(deployment.key.folder ?? '.'), environment)],
    ['Add a colleague', `quorate user allow <name> <prefix> ${target}`],
    ['Test Quorate', `quorate verify ${target}`],
  ]
  const lines = [
    `The Worker ${name} is deployed${url === undefined ? '.' : ` at ${url}`}`,
    ...notes,
    ...(password === undefined
      ? []
      : [
          `\n${isSaved ? `The login is saved for ${target}. ` : ''}Keep the root password. It is not shown again:`,
          `  ${password}`,
        ]),
    '\nNext steps:',
    ...steps.map(([title, command]) => `  ${`${title}:`.padEnd(17)}${command}`),
  ]
  return `\n${lines.join('\n')}\n`
}
