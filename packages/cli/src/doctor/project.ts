/** What can be seen in the folder of an app, or of a deployment of Quorate. */
import { existsSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { AUTO_REGION, isRegion, REGIONS } from '../../../../src/cluster/regions.ts'
import {
  type Config,
  configFile,
  findConfig,
  lacksRequestSignal,
  listAt,
} from '../project/config.ts'
import { bindingFindings, bindingsIn, type Deployment, userFindings } from './bindings.ts'
import { doubtful, type Finding, spreadOf, well, wrong } from './finding.ts'

/** From then on an object stays in memory for whatever it waits for (wrangler.toml). */
const LATE_DATE = '2026-10-01'

/** With a `deployment`, the users of service bindings are checked against it. */
export async function projectFindings(dir: string, deployment?: Deployment): Promise<Finding[]> {
  return [...(await configFindings(dir, deployment)), ...dataFindings(join(dir, '.quorate'))]
}

async function configFindings(dir: string, deployment?: Deployment): Promise<Finding[]> {
  // A folder without a Worker has nothing to report.
  if (configFile(dir) === undefined) return []
  let config: Config
  try {
    config = findConfig(dir)
  } catch (error) {
    return [wrong((error as Error).message, 'wrangler will say the same.')]
  }
  const { data } = config
  const name = relative(dir, config.file)
  const isMember = listAt(data, ['durable_objects', 'bindings']).some(
    ({ class_name: className }) => className === 'QuorateMember',
  )
  const found = secretFindings(data)
  const bindings = bindingsIn(data)
  for (const binding of bindings) {
    const errors = bindingFindings(binding)
    found.push(...errors)
    if (errors.length === 0 && deployment) found.push(...(await userFindings(binding, deployment)))
  }
  if (isMember) found.push(...memberFindings(data))
  if (!isMember && bindings.length === 0)
    found.push(doubtful('The Worker has no cluster', 'quorate init gives it one, or a binding.'))
  return found.length === 0
    ? [well(`${name} is as it should be`)]
    : found.map((one) => ({ ...one, what: `${name}: ${one.what}` }))
}

function varsOf(data: Config['data']): Readonly<Record<string, unknown>> {
  return (data.vars ?? {}) as Readonly<Record<string, unknown>>
}

function secretFindings(data: Config['data']): Finding[] {
  const vars = varsOf(data)
  const secrets = Object.keys(vars).filter((name) =>
    /^QUORATE_(ROOT_PASSWORD|JWT_KEY(_2)?)$/.test(name),
  )
  return [
    ...secrets.map((name) =>
      wrong(
        `${name} stands in [vars], for all who can read the file`,
        `Take another one, and remove this: npx wrangler secret put ${name}`,
      ),
    ),
    ...(vars.QUORATE_OPEN === 'true' ? [openFinding(data)] : []),
  ]
}

function openFinding(data: Config['data']): Finding {
  const hasDomain = data.route !== undefined || data.routes !== undefined
  return hasDomain && data.workers_dev === true
    ? wrong(
        'QUORATE_OPEN lets everybody in at workers.dev, past the login of your own domain',
        'Set workers_dev = false.',
      )
    : doubtful(
        'QUORATE_OPEN lets everybody in who has the URL',
        'Leave it so only behind a login of your own. Else: npx wrangler secret put QUORATE_ROOT_PASSWORD',
      )
}

function memberFindings(data: Config['data']): Finding[] {
  const found: Finding[] = []
  const classes = listAt(data, ['migrations']).flatMap((one) => one.new_sqlite_classes ?? [])
  const exported = (data.exports ?? {}) as Readonly<Record<string, { readonly storage?: string }>>
  if (!classes.includes('QuorateMember') && exported.QuorateMember?.storage !== 'sqlite')
    found.push(
      wrong('nothing says that QuorateMember keeps SQLite', 'quorate init adds the migration.'),
    )
  if (String(data.compatibility_date ?? '') >= LATE_DATE)
    found.push(
      doubtful(
        `compatibility_date is ${data.compatibility_date}: members stay in memory, and on the bill, for up to a quarter of an hour`,
        'The last date before that is 2026-09-30.',
      ),
    )
  if (lacksRequestSignal(data))
    found.push(
      doubtful(
        'it does not hear that a caller has gone, who may still be given the lock that he waited for',
        'quorate init adds the flag that tells it.',
      ),
    )
  const { QUORATE_REGIONS: given, QUORATE_MEMBERS: names } = varsOf(data)
  if (typeof given !== 'string' || given === '') return found
  const regions = given.split(',').map((one) => one.trim())
  const unknown = regions.find((one) => !isRegion(one) && one !== AUTO_REGION)
  if (unknown !== undefined)
    found.push(wrong(`there is no region ${unknown}`, `There are ${REGIONS.join(', ')}.`))
  else if (typeof names === 'string' && names.split(',').length !== regions.length)
    found.push(
      wrong('QUORATE_MEMBERS and QUORATE_REGIONS are not as many', 'Each member has a region.'),
    )
  else found.push(...spreadOf(regions).filter(({ state }) => state !== 'well'))
  return found
}

/** Keys, values and hashes of passwords lie there. */
function dataFindings(dir: string): Finding[] {
  if (!existsSync(dir) || process.platform === 'win32') return []
  const { mode, uid } = statSync(dir)
  if (uid !== process.getuid?.())
    return [wrong('.quorate/ belongs to another user', 'quorate dev can write there as that one.')]
  return (mode & 0o077) === 0
    ? [well('.quorate/ is for you alone')]
    : [wrong('.quorate/ can be read by other users of this machine', 'chmod -R go= .quorate')]
}
