/** The checks that `quorate doctor` runs on the directory of an app or a Quorate deployment. */
import { existsSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { splitCommaList } from '../../../../src/cluster/names.ts'
import {
  AUTO_REGION,
  configuredJurisdiction,
  configuredRegions,
  isRegion,
  jurisdictionError,
  type PlacementEnv,
  REGIONS,
} from '../../../../src/cluster/regions.ts'
import { parseReplica } from '../../../../src/cluster/replicas.ts'
import { findProjectFile } from '../config/project.ts'
import { readIfExists } from '../init/app.ts'
import { PUBLISH } from '../init/scripts.ts'
import { placementEnv } from '../placement.ts'
import { bindingsOf, hasMembers } from '../project/binding.ts'
import {
  type Config,
  configFile,
  findConfig,
  lacksRequestSignal,
  lacksRpc,
  listAt,
} from '../project/config.ts'
import {
  type Environment,
  environmentNames,
  environmentOf,
  findEnvironment,
  selectedName,
} from '../project/environment.ts'
import { defaultDataDir } from '../project/local.ts'
import { describeUninherited } from '../project/uninherited.ts'
import { bindingFindings, bindingsIn, type Deployment, userFindings } from './bindings.ts'
import { type Finding, failure, faultToleranceFindings, passed, warning } from './finding.ts'
import { defaultRegionFindings } from './regions.ts'

/**
 * From this compatibility date, pending I/O keeps a Durable Object in memory. See wrangler.toml.
 */
const KEEP_ALIVE_DATE = '2026-10-01'

/**
 * Checks the project in `dir`. If `deployment` is set, also checks that it accepts the user of each
 * service binding. It checks every environment, unless `env` or CLOUDFLARE_ENV selects one.
 */
export async function projectFindings(
  dir: string,
  deployment?: Deployment,
  env?: string,
): Promise<Finding[]> {
  return [
    ...(await configFindings(dir, deployment, selectedName(dir, env))),
    ...publishFindings(dir),
    ...dataFindings(dir),
  ]
}

/** Reports a definition that was written after `init` had set up the scripts. */
function publishFindings(dir: string): Finding[] {
  const manifest = readIfExists(join(dir, 'package.json')) ?? ''
  const skipsPublish = /"deploy[":]/.test(manifest) && !manifest.includes(PUBLISH)
  return skipsPublish && configFile(dir) !== undefined && findProjectFile(dir) !== undefined
    ? [warning('the deploy script does not publish the configuration', 'Run: quorate init')]
    : []
}

async function configFindings(
  dir: string,
  deployment?: Deployment,
  selected?: string,
): Promise<Finding[]> {
  // A folder without a Worker has nothing to report.
  if (configFile(dir) === undefined) return []
  let config: Config
  try {
    config = findConfig(dir)
  } catch (error) {
    return [failure((error as Error).message, 'Fix the file. wrangler cannot read it either.')]
  }
  const all = environmentNames(config).map((name) => environmentOf(config, name))
  const findings: Finding[] = []
  const file = relative(dir, config.file)
  const titleOf = ({ name }: Environment) => (name === '' ? file : `${file}: env.${name}`)
  const only = selected ? findEnvironment(config, selected) : undefined
  for (const environment of only ? [only] : all)
    for (const item of [
      ...missingFindings(environment, all),
      ...uninheritedFindings(config, environment),
      ...(await environmentFindings(environment, deployment, selected)),
    ])
      findings.push({ ...item, message: `${titleOf(environment)}: ${item.message}` })
  if (findings.length > 0) return findings
  return [passed(`${only ? titleOf(only) : file} is configured correctly`)]
}

/** Reports the bindings that an environment lacks. `all` starts with the top level. */
function missingFindings({ name, data }: Environment, all: readonly Environment[]): Finding[] {
  const titlesIn = (settings: Config['data']) => [
    ...bindingsIn(settings).map(({ title }) => title),
    ...(hasMembers(settings) ? ['the binding MEMBERS'] : []),
  ]
  const model = all.find((other) => titlesIn(other.data).length > 0)
  if (model === undefined) {
    const advice = 'Run "quorate init" to set it up.'
    return [warning('the Worker does not use Quorate', advice)]
  }
  const own = titlesIn(data)
  const fix = hasMembers(model.data) ? 'Add it to this one.' : 'Run: quorate init'
  // Many projects never deploy the top level.
  const report = name === '' ? warning : failure
  return titlesIn(model.data)
    .filter((title) => !own.includes(title))
    .map((title) => report(`${title} is missing`, `Environments do not share bindings. ${fix}`))
}

function uninheritedFindings(config: Config, { name }: Environment): Finding[] {
  const missing = describeUninherited(config, name)
  const advice = 'Environments inherit no bindings or variables. Add those that this one needs.'
  return missing ? [warning(`lacks the top level's ${missing}`, advice)] : []
}

/** Without a `previews` block, Wrangler creates no previews. */
function previewFindings(data: Config['data']): Finding[] {
  if (data.previews === undefined) return []
  const previews = Object(data.previews)
  const own = bindingsOf(previews)
  if (own.length === 0 && bindingsOf(data).length > 0)
    return [warning('previews have no binding to Quorate', 'Run: quorate init')]
  return own.flatMap(({ binding, service, props }) => {
    const { cluster, user, prefix = '', readOnly } = Object(props)
    const report = (problem: string, advice: string) =>
      warning(`the binding ${binding} of previews ${problem}`, advice)
    const apps = bindingsOf(data)
      .flatMap((app) => (app.service === service ? [Object(app.props)] : []))
      .filter((app) => app.cluster === cluster && app.user === user)
    if (apps.length === 0) return []
    if (!readOnly) return report('lets any branch change your keys', 'Add props.readOnly = true.')
    if (apps.some((app) => String(prefix).startsWith(app.prefix ?? ''))) return []
    return report('can read more than the app', "Give it the app's props.prefix.")
  })
}

async function environmentFindings(
  { name, data }: Environment,
  deployment?: Deployment,
  selected?: string,
) {
  // The top level's settings also serve a selected environment that the file does not define.
  const target = name || selected
  const flag = target === undefined ? '' : ` --env="${target}"`
  const findings = secretFindings(data, (secret) => `npx wrangler secret put ${secret}${flag}`)
  const bindings = bindingsIn(data)
  findings.push(...previewFindings(data))
  for (const binding of [...bindings, ...bindingsIn(Object(data.previews), ' of previews')]) {
    const errors = bindingFindings(binding)
    findings.push(...errors)
    if (errors.length === 0 && deployment)
      findings.push(...(await userFindings(binding, deployment)))
  }
  if ((hasMembers(data) || bindings.length > 0) && lacksRpc(data))
    findings.push(
      failure(
        `compatibility_date is ${data.compatibility_date}, so bindings have no RPC`,
        'Use 2024-04-03 or later, or add "rpc" to compatibility_flags.',
      ),
    )
  if (!hasMembers(data)) return findings
  const regionFindings = await defaultRegionFindings(placementEnv(data.vars), deployment)
  return [...findings, ...memberFindings(data), ...regionFindings]
}

function varsOf(data: Config['data']): Readonly<Record<string, unknown>> {
  return (data.vars ?? {}) as Readonly<Record<string, unknown>>
}

function secretFindings(data: Config['data'], putSecret: (name: string) => string): Finding[] {
  const vars = varsOf(data)
  const secrets = Object.keys(vars).filter((name) =>
    /^QUORATE_(ROOT_PASSWORD|JWT_KEY(_2)?)$/.test(name),
  )
  return [
    ...secrets.map((name) =>
      failure(
        `${name} is in [vars], where anyone who can read the file can see it`,
        `Remove it and set a new value as a secret: ${putSecret(name)}`,
      ),
    ),
    ...(vars.QUORATE_OPEN === 'true' ? [openFinding(data, putSecret)] : []),
  ]
}

function openFinding(data: Config['data'], putSecret: (name: string) => string): Finding {
  const hasDomain = data.route !== undefined || data.routes !== undefined
  return hasDomain && data.workers_dev === true
    ? failure(
        'QUORATE_OPEN allows anyone in through workers.dev, bypassing the access control on your domain',
        'Set workers_dev = false.',
      )
    : warning(
        'QUORATE_OPEN gives full access to anyone who has the URL',
        `Use it only behind your own access control. Otherwise, run: ${putSecret('QUORATE_ROOT_PASSWORD')}`,
      )
}

function memberFindings(data: Config['data']): Finding[] {
  const findings: Finding[] = []
  const classes = listAt(data, ['migrations']).flatMap((item) => item.new_sqlite_classes ?? [])
  const exported = (data.exports ?? {}) as Readonly<Record<string, { readonly storage?: string }>>
  if (!classes.includes('QuorateMember') && exported.QuorateMember?.storage !== 'sqlite')
    findings.push(
      failure(
        'QuorateMember is not declared as a SQLite-backed class',
        'Add a migration with new_sqlite_classes = ["QuorateMember"].',
      ),
    )
  if (String(data.compatibility_date ?? '') >= KEEP_ALIVE_DATE)
    findings.push(
      warning(
        `compatibility_date is ${data.compatibility_date}, so idle members can stay in memory and be billed for up to 15 minutes`,
        'Use 2026-09-30 or earlier to avoid this.',
      ),
    )
  if (lacksRequestSignal(data))
    findings.push(
      warning(
        'enable_request_signal is not set, so a caller that has disconnected can still acquire a lock',
        'Add it to compatibility_flags.',
      ),
    )
  return [...findings, ...placementFindings(placementEnv(data.vars))]
}

function placementFindings(env: PlacementEnv): Finding[] {
  const listed = splitCommaList(env.QUORATE_REGIONS ?? '')
  const unknown = listed.find((item) => !isRegion(item) && item !== AUTO_REGION)
  if (unknown !== undefined)
    return [failure(`unknown region "${unknown}"`, `Valid regions: ${REGIONS.join(', ')}`)]
  const invalid = splitCommaList(env.QUORATE_REPLICAS ?? '').find((item) => !parseReplica(item))
  if (invalid !== undefined)
    return [
      failure(
        `QUORATE_REPLICAS has the invalid item "${invalid}"`,
        `Valid regions: ${REGIONS.join(', ')}`,
      ),
    ]
  const regions = configuredRegions(env)
  if (env.QUORATE_MEMBERS !== undefined && listed.length > 0 && listed.length !== regions.length)
    return [
      failure(
        'QUORATE_MEMBERS and QUORATE_REGIONS have different lengths',
        'List one region per member.',
      ),
    ]
  const outside = jurisdictionError(configuredJurisdiction(env), regions)
  if (outside !== null)
    return [
      failure(
        outside.message.replace('quorate: ', ''),
        'Check QUORATE_JURISDICTION and QUORATE_REGIONS.',
      ),
    ]
  // A single member is a deliberate choice, which the check of the running cluster reports.
  if (regions.length < 2) return []
  return faultToleranceFindings(regions).filter(({ state }) => state !== 'passed')
}

/** Checks the permissions of the data directory, which holds keys, values and password hashes. */
function dataFindings(project: string): Finding[] {
  const name = defaultDataDir(project)
  const dir = join(project, name)
  if (!existsSync(dir) || process.platform === 'win32') return []
  const { mode, uid } = statSync(dir)
  if (uid !== process.getuid?.())
    return [
      failure(
        `${name}/ is owned by another user`,
        'Run "quorate dev" as that user, or change the owner.',
      ),
    ]
  return (mode & 0o077) === 0
    ? [passed(`${name}/ is accessible only to you`)]
    : [
        failure(
          `${name}/ is accessible to other users of this machine`,
          `Run: chmod -R go= ${name}`,
        ),
      ]
}
