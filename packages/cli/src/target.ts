/** Chooses the cluster that a command connects to, and names it before the command can write. */
import type { Command } from 'commander'
import { isLoopback } from '../../../src/worker/http/loopback.ts'
import { baseUrl, endpointUrls, probe } from './connect.ts'
import { CommandError, EXIT } from './errors.ts'
import { discover, environmentFlag, globalsOf } from './globals.ts'
import { allLogins, type Login, loginPath, readLogin } from './logins.ts'
import { setTargetFlags } from './output/shell.ts'
import { warn } from './output/terminal.ts'
import {
  type Deployment,
  findDeployment,
  LOCAL,
  selectedEnvironment,
  workerAt,
} from './project/deployment.ts'
import { usageError } from './ranges.ts'

/** These commands connect to no cluster. */
const OFFLINE = [
  'create',
  'dev',
  'fault',
  'init',
  'etcd',
  'logout',
  'completion',
  'snapshot status',
]
/** These commands choose their target themselves. */
const SELF_TARGETED = ['login', 'deploy', 'doctor', 'verify', 'config publish']
/** These commands only read. Every other command names its target, so a new one cannot forget. */
const READ_ONLY =
  /^(watch|ls|tail|export|settle|version|doctor|endpoint \w+|snapshot (save|status)|config (pull|diff)|(\S+ )?(get|list|status|history|timetolive))$/

/** Runs before every command. */
export async function beforeCommand(command: Command): Promise<void> {
  const program = programOf(command)
  const isFlag = (option: string) => program.getOptionValueSource(option) === 'cli'
  // A user takes precedence over an API key, unless only the key is a flag.
  if (isFlag('apiKey') && !isFlag('user')) program.setOptionValue('user', undefined)
  const path = pathOf(command)
  if (OFFLINE.includes(path)) return
  await discover(program)
  if (!SELF_TARGETED.includes(path)) await useTarget(command)
}

function pathOf(command: Command): string {
  return command.parent?.parent ? `${pathOf(command.parent)} ${command.name()}` : command.name()
}

function programOf(command: Command): Command {
  return command.parent === null ? command : programOf(command.parent)
}

/**
 * Sets the global options to the target's, and names it on stderr. `deployment` is a target that
 * the command has chosen in place of `--env`. Throws if the target is missing or ambiguous.
 */
export async function useTarget(command: Command, deployment?: Deployment): Promise<void> {
  const program = programOf(command)
  const flag = environmentFlag(command)
  const source = program.getOptionValueSource('endpoints')
  if (flag === '' && !deployment)
    throw usageError(`--env is empty. Name an environment, or use --env ${LOCAL}.`)
  // Endpoints on the command line override CLOUDFLARE_ENV.
  const name = source === 'cli' ? flag : selectedEnvironment(flag)
  const named = deployment ?? (name && name !== LOCAL ? findDeployment(name) : undefined)
  const title = named
    ? await useDeployment(program, named, flag !== undefined)
    : useLocal(program, name)
  const globals = globalsOf(command)
  const env = named?.key.env ?? flag
  const isClusterFlag = program.getOptionValueSource('clusterName') === 'cli'
  const clusterFlags = isClusterFlag ? ['--cluster-name', String(globals.clusterName)] : []
  setTargetFlags(env ? ['--env', env, ...clusterFlags] : [])
  // Even a read names an environment that a variable has chosen or redirected.
  const isImplicit = named && (flag === undefined || globals.savedLogin === undefined)
  if ((READ_ONLY.test(pathOf(command)) || command.opts().list) && !isImplicit) return
  const cluster = globals.clusterName === undefined ? '' : `, cluster ${globals.clusterName}`
  const address = endpointUrls(globals).map(withoutCredentials).join(', ') + cluster
  warn(`Target: ${title ? `${title} (${address})` : address}\n`)
}

function withoutCredentials(url: string): string {
  return url.replace(/\/\/[^/]*@/, '//')
}

/** Uses the endpoints as they are. Returns the target's title, if it has one. */
function useLocal(program: Command, name: string | undefined): string | undefined {
  const isDefault = program.getOptionValueSource('endpoints') === 'default'
  if (!isDefault && name !== LOCAL) return undefined
  const remote = endpointUrls(globalsOf(program)).find((url) => !isLoopback(new URL(url).host))
  if (remote !== undefined) throw conflict(program, remote, 'the local cluster')
  // `quorate dev` serves the binding of CLOUDFLARE_ENV.
  const served = selectedEnvironment()
  useBoundCluster(program, findDeployment(served === LOCAL ? '' : served))
  return 'the local cluster'
}

/** Uses the saved login, or else the endpoints of a CI job. Returns the target's title. */
async function useDeployment(program: Command, deployment: Deployment, isFlag: boolean) {
  const { env } = deployment.key
  const source = program.getOptionValueSource('endpoints')
  const urls = endpointUrls(globalsOf(program))
  const login = readLogin(deployment.key)
  if (login === undefined) {
    // A laptop may have QUORATE_ENDPOINTS left over from other work. A CI job also has an API key.
    const { apiKey, user } = globalsOf(program)
    const isJob = source === 'env' && apiKey !== undefined && user === undefined
    if (source !== 'cli' && !(isJob && deployment.isKnown)) throw noLogin(deployment, source)
    for (const url of urls) checkService(deployment, workerAt(url))
    if (isJob) await checkName(program, env)
  } else {
    checkService(deployment, login.service)
    // Of two sources that disagree, a flag overrides a variable.
    const applies = source === 'cli' || (source === 'env' && !isFlag)
    const other = urls.find((url) => baseUrl(url) !== login.url)
    if (applies && other !== undefined) throw conflict(program, other, `${env} (${login.url})`)
    useLogin(program, login, applies ? urls : [login.url])
  }
  useBoundCluster(program, deployment)
  return env
}

/** Throws if the deployment at the endpoints says that it belongs to another environment. */
async function checkName(program: Command, env: string): Promise<void> {
  const globals = globalsOf(program)
  const [url = ''] = endpointUrls(globals)
  const response = await probe(globals, `${baseUrl(url)}/version`)
  const name = response?.headers.get('quorate-environment')
  if (name && name !== encodeURIComponent(env)) throw conflict(program, url, `${env}, but ${name}`)
}

/** Flags take precedence over the login, and the login takes precedence over variables. */
function useLogin(program: Command, login: Login, endpoints: readonly string[]): void {
  const isFlag = (option: string) => program.getOptionValueSource(option) === 'cli'
  const set = (option: string, value: unknown) => {
    if (!isFlag(option)) program.setOptionValueWithSource(option, value, 'config')
  }
  const hasOwnLogin = isFlag('user') || isFlag('apiKey') || isFlag('authJwtToken')
  set('endpoints', endpoints)
  set('clusterName', login.clusterName)
  set('authJwtToken', undefined)
  set('apiKey', undefined)
  set('user', isFlag('apiKey') ? undefined : login.user)
  set('password', hasOwnLogin ? undefined : login.password)
  if (login.serviceToken !== undefined) set('serviceToken', login.serviceToken)
  set('savedLogin', login)
}

/** Selects the cluster that the app reads, unless an option or the URL selects one. */
function useBoundCluster(program: Command, { cluster }: Deployment): void {
  const { clusterName, endpoints } = globalsOf(program)
  if (clusterName === undefined && !endpoints.some((url) => url.includes('/clusters/')))
    program.setOptionValue('clusterName', cluster)
}

/** Throws if the environment binds to another Worker than this one. */
export function checkService({ key, service }: Deployment, worker: string | undefined): void {
  if (service === undefined || worker === undefined || worker === service) return
  throw new CommandError(
    `${key.env} binds to the Worker ${service}, but its URL belongs to ${worker}`,
    EXIT.badArguments,
    `Use the URL of ${service}. To save it, run: quorate login <url> --env ${key.env}`,
  )
}

function conflict(program: Command, url: string, target: string): CommandError {
  const isFlag = program.getOptionValueSource('endpoints') === 'cli'
  return new CommandError(
    `the endpoint ${withoutCredentials(url)} is not ${target}`,
    EXIT.badArguments,
    isFlag ? 'Use either --env or --endpoints.' : 'Unset QUORATE_ENDPOINTS and ETCDCTL_ENDPOINTS.',
  )
}

function noLogin({ key, isKnown }: Deployment, source: string | undefined) {
  const { env, folder, app } = key
  // A Git worktree or a moved folder. The file may hold the only copy of the password.
  const copies = allLogins().filter((login) => app && login.app === app && login.env === env)
  const create = `If it has never been deployed, run: quorate deploy --env ${env}`
  const advice = [
    ...copies.map(
      (login) => `${login.folder} has one. Run the command there, or see ${loginPath(login)}`,
    ),
    `To log in, run: quorate login <url> --env ${env}`,
    isKnown ? create : `The Wrangler file has no environment "${env}".`,
    source === 'env' && isKnown
      ? 'QUORATE_ENDPOINTS replaces a login only with QUORATE_API_KEY, and without QUORATE_USER.'
      : `For the local cluster, use --env ${LOCAL}. In CI, set QUORATE_ENDPOINTS and QUORATE_API_KEY.`,
  ]
  return new CommandError(
    `there is no saved login for ${env} ${folder ? `in ${folder}` : 'outside a project'}`,
    EXIT.badArguments,
    advice.join('\n'),
  )
}
