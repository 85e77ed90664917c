/**
 * Creates or updates the Worker through wrangler.
 *
 * `wrangler deploy` makes the Worker match the configuration file. It drops any other bindings and
 * resets workers.dev, observability and tail consumers, so we use it only for a new Worker. To
 * update an existing Worker, we upload a new version, which does not affect triggers or those
 * settings. The new version's bindings are copied from the version that is currently serving
 * traffic.
 */
import { randomBytes } from 'node:crypto'
import { cpSync, existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { CommandError } from '../errors.ts'
import { findConfig } from '../project/config.ts'
import {
  runWrangler,
  type WranglerContext,
  WranglerError,
  wranglerCommand,
} from '../project/wrangler.ts'
import { withTemporaryDir } from '../temporary.ts'

export interface Worker extends WranglerContext {
  readonly name: string
  /** The app's Wrangler environment that selected the account. Empty for the top level. */
  readonly environment: string
}

/** A binding as the Cloudflare API returns it. Variables and secrets are bindings too. */
interface Binding {
  readonly name: string
  readonly type: string
  readonly text?: string
  readonly json?: unknown
  readonly class_name?: string
}

/** The `resources` of a Worker version in the Cloudflare API. */
export interface Version {
  readonly bindings: readonly Binding[]
  readonly script?: { readonly placement_mode?: string; readonly placement?: object }
  readonly script_runtime?: { readonly limits?: object }
}

type Variables = Readonly<Record<string, string>>
/** New values of variables. Null removes a variable. */
type Changes = Readonly<Record<string, string | null>>

export const SECRET = 'QUORATE_ROOT_PASSWORD'
/** The error codes of the Cloudflare API for a Worker that does not exist. */
const NOT_FOUND: readonly unknown[] = [10007, 10090]
const UNCHANGED = 'The deployed Worker was not changed.'

const BUILT = fileURLToPath(new URL('worker', import.meta.url))

/** Returns the folder with the Worker's code and Wrangler file, in the package or a clone. */
export function sourceFolder(): string {
  return existsSync(BUILT) ? BUILT : fileURLToPath(new URL('../../../..', import.meta.url))
}

/** Calls `use` with a folder that contains the Worker's code. wrangler writes its cache there. */
export function withWorker<T>(
  { name, account, environment }: Omit<Worker, 'folder'>,
  use: (worker: Worker) => Promise<T>,
): Promise<T> {
  if (!existsSync(BUILT)) return use({ name, account, environment, folder: sourceFolder() })
  return withTemporaryDir((folder) => {
    cpSync(BUILT, folder, { recursive: true })
    return use({ name, account, environment, folder })
  })
}

/**
 * Returns the version that is serving traffic, or null if the Worker does not exist. Throws if the
 * version cannot be determined.
 */
export async function deployedVersion(worker: Worker): Promise<Version | null> {
  const { name } = worker
  const status = ['deployments', 'status', '--name', name]
  try {
    // Do not capture the output of this first call, so that wrangler can prompt the user to log in
    // and choose an account.
    await runWrangler(worker, status)
  } catch (error) {
    if (!(error instanceof WranglerError)) throw error
    if (NOT_FOUND.includes(error.apiCode)) return null
    throw new CommandError(
      `Cannot determine whether the Worker ${name} exists. See wrangler's output above.`,
      undefined,
      'Nothing was deployed. Check your login (wrangler whoami), update wrangler, and try again.',
    )
  }
  const { versions } = await query<{ versions?: { version_id: string; percentage: number }[] }>(
    worker,
    status,
  )
  const id = versions?.find(({ percentage }) => percentage === 100)?.version_id
  if (id === undefined)
    throw new CommandError(
      `No single version of the Worker ${name} serves all traffic, so its configuration is ambiguous.`,
      undefined,
      // In the app's folder, wrangler would also copy the app's logging settings to this Worker.
      `${UNCHANGED} First finish its gradual deployment in the Cloudflare dashboard.`,
    )
  const version = await versionOf(worker, id)
  if (
    !version.bindings.some((item) => item.name === 'MEMBERS' && item.class_name === 'QuorateMember')
  )
    throw new CommandError(
      `The Worker ${name} exists and is not a Quorate deployment: it has no MEMBERS binding.`,
      undefined,
      `${UNCHANGED} Choose another name with --name.`,
    )
  return version
}

async function versionOf(worker: Worker, id: string): Promise<Version> {
  const view = ['versions', 'view', id, '--name', worker.name]
  const { resources } = await query<{ resources?: Version }>(worker, view)
  if (resources === undefined || !Array.isArray(resources.bindings)) throw unreadable(view)
  return resources
}

async function query<T>(worker: Worker, args: readonly string[]): Promise<T> {
  const { stdout } = await runWrangler(worker, [...args, '--json'], { capture: true })
  try {
    // A notice, such as the one about a proxy, may precede the JSON.
    return JSON.parse(stdout.slice(stdout.search(/^\{/m)))
  } catch {
    throw unreadable(args)
  }
}

function unreadable(args: readonly string[]): CommandError {
  return new CommandError(
    `Cannot read the output of wrangler ${args.join(' ')}.`,
    undefined,
    `${UNCHANGED} Update wrangler and try again.`,
  )
}

/** Deploys a new Worker. Returns its URL, or undefined if it has none. */
export async function createWorker(
  worker: Worker,
  variables: Variables,
): Promise<string | undefined> {
  const pairs = Object.entries(variables).map(([key, value]) => `${key}:${value}`)
  const { reports } = await runWrangler(worker, [
    'deploy',
    '--name',
    worker.name,
    '--var',
    ...pairs,
  ])
  const targets = reports.find(({ type }) => type === 'deploy')?.targets ?? []
  return targets.find((target) => /^https?:/.test(target))?.replace(/\/$/, '')
}

export function generatePassword(): string {
  return randomBytes(24).toString('base64url')
}

export async function setPassword(worker: Worker, password: string): Promise<void> {
  await runWrangler(worker, ['secret', 'put', SECRET, '--name', worker.name], { input: password })
}

export function variablesOf({ bindings }: Version): Variables {
  return Object.fromEntries(
    bindings.flatMap(({ name, text }) => (text === undefined ? [] : [[name, text]])),
  )
}

/** Deploys a version with these variables, unless the Worker has them already. */
export async function setVariables(worker: Worker, changes: Changes): Promise<void> {
  if (Object.keys(changes).length === 0) return
  const deployed = await deployedVersion(worker)
  if (deployed === null) throw new CommandError(`the Worker ${worker.name} no longer exists`)
  const current = variablesOf(deployed)
  if (Object.entries(changes).some(([name, text]) => (text ?? '') !== (current[name] ?? '')))
    await updateWorker(worker, deployed, changes)
}

/** Replaces the code of an existing Worker and sets `variables`. Everything else is kept. */
export async function updateWorker(
  worker: Worker,
  deployed: Version,
  variables: Changes,
): Promise<void> {
  const bindings = [
    ...deployed.bindings.filter(({ name }) => !Object.hasOwn(variables, name)),
    ...Object.entries(variables).flatMap(([name, text]) =>
      text === null ? [] : { name, type: 'plain_text', text },
    ),
  ]
  await withTemporaryDir(async (dir) => {
    const file = join(dir, 'wrangler.json')
    writeFileSync(file, JSON.stringify(updateConfig(worker, { ...deployed, bindings })))
    // Pass an empty stdin so that wrangler does not prompt about dashboard settings that are
    // missing from the file.
    const run = (...args: string[]) =>
      runWrangler(worker, ['versions', ...args, '--config', file], { input: '' })
    const { reports } = await run('upload')
    const id = reports.find(({ type }) => type === 'version-upload')?.version_id
    if (!id) throw unreadable(['versions', 'upload'])
    checkBindings(worker, bindings, (await versionOf(worker, id)).bindings)
    await run('deploy', `${id}@100%`, '--yes')
  })
}

/**
 * Builds a wrangler configuration that combines this release's code with the settings of the
 * deployed version.
 */
function updateConfig({ name, folder }: Worker, { bindings, script, script_runtime }: Version) {
  const { data } = findConfig(folder)
  const placement = script?.placement ?? (script?.placement_mode && { mode: script.placement_mode })
  const limits = script_runtime?.limits
  const metadata = limits || placement ? { limits, placement } : undefined
  // Skip secrets. Their values cannot be read, and the API preserves them anyway.
  const others = bindings.filter(
    (item) => item.name !== 'MEMBERS' && !isVariable(item) && !item.type.startsWith('secret_'),
  )
  return {
    name,
    main: join(folder, String(data.main)),
    account_id: data.account_id,
    build: data.build && { ...data.build, cwd: folder },
    no_bundle: data.no_bundle,
    keep_names: data.keep_names,
    compatibility_date: data.compatibility_date,
    compatibility_flags: data.compatibility_flags,
    durable_objects: data.durable_objects,
    migrations: data.migrations,
    vars: Object.fromEntries(
      bindings.filter(isVariable).map((item) => [item.name, item.text ?? item.json]),
    ),
    // `unsafe` passes these to the API as they are, whatever their type.
    unsafe: others.length > 0 || metadata ? { bindings: others, metadata } : undefined,
  }
}

function isVariable({ type }: Binding): boolean {
  return type === 'plain_text' || type === 'json'
}

/**
 * Checks that the uploaded version has the expected bindings. They can differ because a new version
 * inherits its secrets from the latest upload, which may not be the deployed version.
 */
function checkBindings(
  worker: Worker,
  expected: readonly Binding[],
  uploaded: readonly Binding[],
): void {
  const [before = [], after = []] = [expected, uploaded].map((all) => all.map(({ name }) => name))
  const changed = [...before, ...after].filter(
    (item) => before.includes(item) !== after.includes(item),
  )
  if (changed.length > 0)
    throw new CommandError(
      `The new version would add or lose these bindings or secrets: ${changed.join(', ')}`,
      undefined,
      `${UNCHANGED} Secrets are inherited from the latest uploaded version. Correct them, then try again:
  ${wranglerCommand(worker, 'versions secret put <secret>')}
  ${wranglerCommand(worker, 'versions secret delete <secret>')}`,
    )
}
