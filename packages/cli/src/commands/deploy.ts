/** Deploys a cluster that requires authentication, or updates an existing deployment. */

import type { Command } from 'commander'
import { DEFAULT_CLUSTER } from '../../../../src/cluster/names.ts'
import {
  configuredJurisdiction,
  configuredRegions,
  isRegion,
  NO_JURISDICTION,
  type PlacementEnv,
  REGIONS,
  storedJurisdiction,
} from '../../../../src/cluster/regions.ts'
import { splitReplicaRegions } from '../../../../src/cluster/replicas.ts'
import { endpointUrls } from '../connect.ts'
import { compactionVariables, describeCompaction } from '../deploy/compaction.ts'
import { askForHome, placeAtHome } from '../deploy/home.ts'
import {
  checkKeepWarm,
  describeKeepWarm,
  KEEP_WARM,
  keepWarmVariables,
} from '../deploy/keep-warm.ts'
import {
  mayStartOver,
  type PendingSetup,
  pendingSetup,
  pendingVariable,
  readPending,
  resumedPlan,
} from '../deploy/pending.ts'
import { type DeployResult, formatResult, type Plan, setupError } from '../deploy/plan.ts'
import { expectedReplicas } from '../deploy/replicas.ts'
import { setUp } from '../deploy/setup.ts'
import {
  createWorker,
  deployedVersion,
  generatePassword,
  SECRET,
  setPassword,
  updateWorker,
  type Version,
  variablesOf,
  type Worker,
  withWorker,
} from '../deploy/worker.ts'
import { CommandError } from '../errors.ts'
import { environmentFlag, globalsOf, splitList } from '../globals.ts'
import { example, prose } from '../help.ts'
import { readLogin, saveLogin } from '../logins.ts'
import { show, write } from '../output/show.ts'
import { warn } from '../output/terminal.ts'
import {
  checkJurisdiction,
  jurisdictionOption,
  placementEnv,
  warnAboutRegions,
} from '../placement.ts'
import { APP_USER, DEFAULT_SERVICE, serviceEntry } from '../project/binding.ts'
import {
  defaultWorker,
  findDeployment,
  isProduction,
  LOCAL,
  selectedEnvironment,
  workerAt,
} from '../project/deployment.ts'
import { isProductionName } from '../project/environment.ts'
import { usageError } from '../ranges.ts'
import { checkReplicaRegions } from '../replicas.ts'

interface DeployOptions {
  readonly home?: string
  readonly regions?: readonly string[]
  readonly replicas?: readonly string[]
  readonly keepWarm?: string
  readonly jurisdiction?: string
  readonly name?: string
  readonly appUser?: string | true
  readonly dryRun?: boolean
}

const ENVIRONMENT = 'QUORATE_ENVIRONMENT'
const MIN_ROOT_PASSWORD_CHARS = 8

export function register(program: Command): void {
  const command = program
    .command('deploy')
    .description(
      prose(`Deploy Quorate to your Cloudflare account with wrangler.

The first run creates the Worker, its root password, the cluster, and a user for service bindings.
It saves root's login for --env. A project's top level is called production. If it is interrupted,
run it again.

Later runs replace only the code. They keep variables, secrets, bindings, crons, routes, workers.dev
and all users. To also create a missing cluster or user, pass --endpoints and --password.`),
    )
    .option('--home <region>', 'place a new cluster for fast writes from this region')
    .option(
      '--regions <regions>',
      `comma-separated regions, one per member (default: ${configuredRegions({})})`,
      splitList,
    )
    .option(
      '--replicas <regions>',
      'comma-separated regions that get a read replica, or "none". Other replicas are removed',
      splitReplicaRegions,
    )
    .option(
      '--keep-warm <clusters>',
      'clusters that stay in memory while an app uses them, such as "default+replicas,shop", or "off" (default: "default" in production, and otherwise "off")',
      checkKeepWarm,
    )
    .addOption(jurisdictionOption())
    .option(
      '--name <name>',
      `name of the Worker (default: the service that the app binds to, or ${DEFAULT_SERVICE}[-<env>])`,
    )
    .option(
      '--app-user [name]',
      `user to create for service bindings, even in an existing cluster (default: ${APP_USER})`,
    )
    .option('--dry-run', 'print the steps without running them')
    .action(async (options: DeployOptions) => {
      let plan = buildPlan(command, options)
      warn(`Target: ${plan.deployment.key.env} (the Worker ${plan.name})\n`)
      if (options.dryRun) {
        plan = placeAtHome(plan)
        warnAboutRegions(configuredRegions(initialVariables(plan)))
        return write(formatSteps(plan))
      }
      const result = await withWorker(plan, async (worker) => {
        const deployed = await deployedVersion(worker)
        if (deployed === null) {
          plan = placeAtHome(await askForHome(plan))
          return create(worker, plan)
        }
        const pending = readPending(deployed)
        plan = placeAtHome(pending ? resumedPlan(plan, pending) : plan, variablesOf(deployed))
        if (pending === undefined) return update(worker, deployed, plan)
        warn('Finishing the setup that an earlier deploy started.\n')
        return mayStartOver(pending, deployed)
          ? create(worker, plan, { deployed, pending })
          : update(worker, deployed, plan, pending)
      })
      const { name, cluster, binding, estimates } = plan
      const { url, password } = result
      const notes = [...result.notes, ...estimates]
      show(command, {
        simple: () => formatResult(plan, { ...result, notes }),
        json: () => ({ url, password, notes, name, cluster, binding }),
      })
    })
  example(
    command,
    'quorate deploy --home weur',
    'quorate deploy --regions weur,enam,apac --replicas wnam,oc',
    'quorate deploy --env staging --dry-run',
  )
}

function buildPlan(command: Command, options: DeployOptions): Plan {
  const { home, regions, replicas, jurisdiction, keepWarm, appUser } = options
  const selected = selectedEnvironment(environmentFlag(command))
  if (selected === LOCAL) throw usageError('to run the local cluster, use: quorate dev')
  const deployment = findDeployment(selected)
  const { key, environment, account, service } = deployment
  const saved = readLogin(key)
  const used = service ?? saved?.service
  const name = options.name ?? used ?? defaultWorker(deployment)
  const target = {
    name,
    deployment,
    environment,
    account,
    isProduction: isProduction(deployment, name),
    login: saved?.service === name ? saved : undefined,
    isEnvironmentWorker: used ? name === used : !saved,
  }
  const globals = globalsOf(command)
  const { clusterName: cluster = deployment.cluster ?? DEFAULT_CLUSTER } = globals
  const password = globals.password ?? /^root:(.*)$/s.exec(globals.user ?? '')?.[1]
  checkPlacement(options)
  if (!/^\w[\w-]*$/.test(name))
    throw usageError(`invalid Worker name "${name}". Use letters, digits, "_" and "-".`)
  // Reject trailing whitespace, because wrangler would trim it from the secret.
  if (password !== undefined && (password.length < MIN_ROOT_PASSWORD_CHARS || /\s$/.test(password)))
    throw usageError(
      `the password needs at least ${MIN_ROOT_PASSWORD_CHARS} characters and must not end with whitespace`,
    )
  const binding = serviceEntry(name, appUser === true ? undefined : appUser, cluster)
  // An endpoint from the environment may belong to another deployment.
  const [endpoint = ''] = endpointUrls(globals)
  const isOwn =
    command.parent?.getOptionValueSource('endpoints') === 'cli' || workerAt(endpoint) === name
  const url = isOwn ? endpoint.replace(/\/$/, '') : undefined
  const wantsUser = appUser !== undefined
  const placement = { home, regions, replicas, jurisdiction, keepWarm, estimates: [] }
  return { globals, ...target, cluster, ...placement, password, url, binding, wantsUser }
}

function checkPlacement({ home, regions, replicas = [], jurisdiction = '' }: DeployOptions): void {
  if (home !== undefined && regions !== undefined)
    throw usageError('--home chooses the regions, so it cannot be combined with --regions')
  const named = home === undefined ? regions : [home]
  const unknown = named?.find((item) => !isRegion(item))
  if (unknown !== undefined)
    throw usageError(`unknown region "${unknown}". Valid regions: ${REGIONS.join(', ')}`)
  checkJurisdiction(storedJurisdiction(jurisdiction), named)
  checkReplicaRegions(replicas, storedJurisdiction(jurisdiction))
}

function initialVariables(plan: Plan): Record<string, string> {
  const jurisdiction = storedJurisdiction(plan.jurisdiction ?? '')
  const pin = jurisdiction === '' ? {} : { QUORATE_JURISDICTION: jurisdiction }
  const regions = plan.regions ?? configuredRegions(pin)
  const members = regions.map((_, i) => `m${i + 1}`)
  const optional = {
    ...pin,
    ...replicaVariables(plan),
    ...keepWarmVariables(plan),
    ...environmentVariable(plan),
    ...compactionVariables(),
  }
  return { QUORATE_MEMBERS: members.join(), QUORATE_REGIONS: regions.join(), ...optional }
}

/** Names the deployment. If environments share a Worker, production's name takes precedence. */
function environmentVariable(plan: Plan, current?: string): Record<string, string> {
  const { env } = plan.deployment.key
  const isShared = plan.isProduction && !isProductionName(env)
  return current === undefined ? { [ENVIRONMENT]: isShared ? 'production' : env } : {}
}

/** Returns the variable that `--replicas` sets. It applies only to the default cluster. */
function replicaVariables({ cluster, replicas }: Plan, current = ''): Record<string, string> {
  if (cluster !== DEFAULT_CLUSTER || replicas === undefined) return {}
  const value = expectedReplicas(replicas, current)
  return value === current ? {} : { QUORATE_REPLICAS: value }
}

/** Describes the steps in words. As commands in the app's folder, they would upload the app. */
function formatSteps(plan: Plan): string {
  const { name, account, cluster, password, binding, replicas = [] } = plan
  const variables = Object.entries(initialVariables(plan)).map((pair) => pair.join('='))
  const addReplicas = replicas.length > 0 ? `  Add read replicas in ${replicas.join(', ')}.\n` : ''
  return `If the Worker ${name} does not exist${account ? ` in the account ${account}` : ''}:
  Create it with ${variables.join(' ')}.
  Set its secret ${SECRET} to ${password === undefined ? 'a random password' : 'your password'}.
  Create the cluster ${cluster}.
  Add the user ${binding.props.user}, who has no password and may write all keys but schemas.
${addReplicas}If it exists:
  Upload a new version with the bindings of the deployed version.
  Send all traffic to the new version.
${plan.estimates.map((line) => `${line}\n`).join('')}`
}

/** Runs the first deploy. `earlier` is what an interrupted one has left. */
async function create(
  worker: Worker,
  plan: Plan,
  earlier?: { readonly deployed: Version; readonly pending: PendingSetup },
): Promise<DeployResult> {
  if (!earlier) warn(`Creating the Worker ${plan.name}, which does not exist yet.\n`)
  const variables = earlier
    ? { ...variablesOf(earlier.deployed), ...updatedVariables(earlier.deployed, plan) }
    : initialVariables(plan)
  warnAboutRegions(configuredRegions(variables))
  const hasPassword = earlier?.deployed.bindings.some(({ name }) => name === SECRET)
  const { createdAt = Date.now(), isPasswordRandom: wasRandom = true } = earlier?.pending ?? {}
  const isPasswordRandom = wasRandom && plan.password === undefined
  const pending = { ...pendingSetup(plan), createdAt, isPasswordRandom }
  const created = await createWorker(worker, { ...variables, ...pendingVariable(pending) })
  const url = created ?? plan.url
  const { login } = plan
  const saved = earlier && login?.user === 'root' && login.url === url ? login.password : undefined
  let password = plan.password ?? saved
  try {
    if (url === undefined) throw new CommandError('it has no route or workers.dev address')
    if (password === undefined) {
      if (hasPassword && !isPasswordRandom)
        throw new CommandError('it needs the root password that the earlier deploy was given')
      password = generatePassword()
      // Show it before it takes effect, because a CI job loses its saved login.
      warn(`Save the root password: ${password}\n`)
      if (hasPassword) warn('It replaces the one that the earlier deploy generated.\n')
    }
    const isSaved = saveRootLogin(plan, url, password)
    await setPassword(worker, password)
    const notes = await setUp(worker, plan, { url, password, isNew: true }, pending)
    notes.push(describeKeepWarm(plan, variables[KEEP_WARM]), ...describeCompaction(variables))
    return { url, password, isSaved, notes }
  } catch (error) {
    throw setupError(
      error,
      { ...plan, wantsUser: true },
      url,
      isPasswordRandom ? password : undefined,
    )
  }
}

/** Returns whether it saved the login. A failure must not hide the password. */
function saveRootLogin(plan: Plan, url: string, password: string): boolean {
  if (!plan.isEnvironmentWorker) return false
  const { key, cluster = DEFAULT_CLUSTER } = plan.deployment
  const clusterName = plan.cluster === cluster ? undefined : plan.cluster
  const { serviceToken } = plan.globals
  // The app may still read the old deployment, and its login may hold the only copy of a password.
  if (plan.login && plan.login.url !== url) {
    warn(
      `Warning: the login of ${key.env} is still for ${plan.login.url}, which may be in another Cloudflare account.\n`,
    )
    return false
  }
  try {
    saveLogin({
      ...key,
      url,
      service: plan.name,
      clusterName,
      user: 'root',
      password,
      serviceToken,
    })
    return true
  } catch (error) {
    warn(`Warning: the login was not saved: ${(error as Error).message}\n`)
    return false
  }
}

/** Returns a flag of the plan that takes effect only through calls to the cluster, if any. */
function setupFlag({ wantsUser, replicas, home, cluster }: Plan): string | undefined {
  if (wantsUser) return '--app-user'
  if (replicas !== undefined) return '--replicas'
  return home !== undefined && cluster !== DEFAULT_CLUSTER ? '--home' : undefined
}

/** Uses root's saved login for the steps that need the cluster, unless flags give another one. */
function withLogin(plan: Plan): Plan {
  const { login, url, password } = plan
  const isNeeded = setupFlag(plan) !== undefined && (url ?? password) === undefined
  if (!isNeeded || login?.user !== 'root') return plan
  const { serviceToken = login.serviceToken } = plan.globals
  const globals = { ...plan.globals, serviceToken }
  return { ...plan, globals, url: login.url, password: login.password }
}

async function update(
  worker: Worker,
  deployed: Version,
  given: Plan,
  pending?: PendingSetup,
): Promise<DeployResult> {
  const isUnset = !deployed.bindings.some(
    ({ name, text = 'true' }) => name === SECRET || (name === 'QUORATE_OPEN' && text === 'true'),
  )
  // The owner may have left the password unset on purpose, so set it only if one was passed.
  const plan = isUnset ? given : withLogin(given)
  const { url, password } = plan
  const canSetUp = url !== undefined && password !== undefined
  if (setupFlag(plan) && !canSetUp && !pending)
    throw usageError(
      `${setupFlag(plan)} needs root's saved login, or --endpoints and --password, because the Worker already exists`,
    )
  const current = variablesOf(deployed)
  const variables = updatedVariables(deployed, plan)
  warnAboutRegions(configuredRegions({ ...placementEnv(current), ...variables }))
  warn(
    `Updating ${plan.name}. Bindings, crons and routes are kept, even if wrangler warns below.\n`,
  )
  await updateWorker(worker, deployed, variables)
  const notes = [
    'Updated the code and kept the configuration.',
    describeKeepWarm(plan, current[KEEP_WARM]),
  ]
  const isFirst = pending?.createdAt !== undefined
  if (isFirst) notes.push(...describeCompaction(current))
  if (!isUnset && !pending && !plan.login && plan.deployment.service === plan.name)
    notes.push(
      "The Worker already existed. If it serves another app, change your binding's service.",
    )
  if (isUnset && password === undefined)
    notes.push('The Worker has no root password. To set one, run this again with --password.')
  try {
    if (isUnset && password !== undefined) await setPassword(worker, password)
    if (canSetUp)
      notes.push(
        ...(await setUp(worker, plan, { url, password, isNew: isUnset || isFirst }, pending)),
      )
    else if (pending) throw new CommandError("it needs the Worker's address and root password")
  } catch (error) {
    throw setupError(error, plan, url, password)
  }
  const isSaved =
    (isUnset || isFirst) && canSetUp ? saveRootLogin(plan, url, password) : plan.login !== undefined
  return { url: url ?? plan.login?.url, password: isUnset ? password : undefined, isSaved, notes }
}

/** Returns the variables that the plan changes in an existing Worker. */
function updatedVariables(deployed: Version, plan: Plan): Record<string, string> {
  const current = variablesOf(deployed)
  const env = placementEnv(current)
  return {
    ...changedVariables(env, plan),
    ...replicaVariables(plan, env.QUORATE_REPLICAS),
    ...keepWarmVariables(plan, current[KEEP_WARM]),
    ...environmentVariable(plan, current[ENVIRONMENT]),
  }
}

/**
 * Returns the variables that `--regions` changes in an existing Worker. These variables apply only
 * to the default cluster.
 */
function changedVariables(
  env: PlacementEnv,
  { cluster, regions, replicas, jurisdiction }: Plan,
): Record<string, string> {
  if (cluster !== DEFAULT_CLUSTER) return {}
  const current = configuredJurisdiction(env)
  if (jurisdiction !== undefined && storedJurisdiction(jurisdiction) !== current)
    throw usageError(
      `the default cluster's jurisdiction is ${current || NO_JURISDICTION} and cannot be changed. Create another cluster with --cluster-name, or another Worker with --name.`,
    )
  checkReplicaRegions(replicas ?? [], current)
  if (regions === undefined) return {}
  checkJurisdiction(current, regions)
  // The edge uses the member names to find the default cluster, so they must not change.
  const count = configuredRegions(env).length
  if (count !== regions.length)
    throw usageError(
      `--regions lists ${regions.length} regions, but the deployment has ${count} initial members. Use quorate member add and quorate member remove to resize a cluster.`,
    )
  return { QUORATE_REGIONS: regions.join() }
}
