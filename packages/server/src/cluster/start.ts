/** Starts a local cluster, for `npm start` and `quorate dev`. */

import { randomBytes } from 'node:crypto'
import { dirname, join, relative } from 'node:path'
import { replicaName } from '../../../../src/cluster/replicas.ts'
import { LOCAL_SUBREQUEST_LIMIT } from '../../../../src/limits.ts'
import { bundle, compatibility } from '../runtime/bundle.ts'
import {
  BINDING_KEY,
  insideSocket,
  portSocket,
  type Socket,
  UNIX,
  WATCH_SOCKET,
  workerdConfig,
} from '../runtime/config.ts'
import { makeDir, writeRunFile } from '../runtime/data-dir.ts'
import { METRICS, serveProcessMetrics } from '../runtime/process-metrics.ts'
import { GRPC_SECRET, shutDown } from '../runtime/proxies.ts'
import { Runtime, type RuntimeOptions } from '../runtime/runtime.ts'
import { tlsOptions } from '../runtime/tls.ts'
import { projectWorkerd } from '../runtime/toolchain.ts'
import { watchNpm } from './ancestors.ts'
import { banner } from './banner.ts'
import { claimService, findWrangler, type Owner, startBridge } from './bridge.ts'
import {
  allMembers,
  confirmDataDir,
  type DataDir,
  initDataDir,
  objectsDir,
  openDataDir,
  removeMembers,
  writeMembers,
} from './data.ts'
import { readFaultCommands, serveFaultCommands } from './fault-commands.ts'
import { Faults } from './faults.ts'
import { isRoutineLine } from './log-filter.ts'
import { enforceMemoryLimit } from './memory-limit.ts'
import { OptionError, type Options } from './options.ts'
import { choosePorts, HOST, type Ports, urlAt } from './ports.ts'
import { apiOf, EDGE, EXTRA_EDGES } from './processes.ts'
import { createProxies, listen, type Proxies } from './proxies.ts'
import { addReplicas } from './replicas.ts'
import { readDistances } from './rtt.ts'
import { PRODUCTION_RULES } from './rules.ts'

/** workerd exited before the cluster was ready. */
export class StartError extends Error {}

/** How the cluster shares its process with the caller. */
export interface Host {
  /** Whether the cluster has the terminal to itself, and reads fault commands from it. */
  readonly readsStdin: boolean
  /** Whether to use a running cluster that already serves the service, instead of failing. */
  readonly canJoin?: boolean
  /** The cluster keeps serving until this resolves. */
  readonly beforeStop?: () => Promise<void>
}

export interface LocalCluster {
  readonly url: string
  /** Stops the cluster, unless another process started it, and exits the process. */
  readonly stop: (exitCode: number) => Promise<void>
}

/**
 * Starts a local cluster and resolves when it is ready. This takes over the process: it changes the
 * working directory and the umask, and exits the process on SIGINT, SIGTERM or SIGHUP.
 */
export async function startCluster(
  requested: Options,
  host: Host = { readsStdin: true },
): Promise<LocalCluster | undefined> {
  const binary = projectWorkerd(process.cwd())
  const env = authEnv(process.env)
  const found = await claimBinding(requested, env)
  if (found !== undefined && 'owner' in found) return joinCluster(found.owner, requested, host)
  let claim = found
  const options = { ...requested, service: claim?.service }
  const bindingKey = randomBytes(32).toString('hex')
  if (claim !== undefined) env[BINDING_KEY] = bindingKey
  // Make all new files private, including those that workerd creates (see runtime/data-dir.ts).
  process.umask(0o077)
  const data = await openDataDir(options.dataDir, options)
  const names = data.initialMembers.map(({ name }) => name)
  const ports = await choosePorts(options.port, names, options.tls === undefined ? 'http' : 'https')
  const pids = new Map<string, number>()
  const relativeDir = relative('', data.path) || '.'
  const runtimes = prepare(options, data, ports, env, pids).map(
    (runtimeOptions) => new Runtime({ ...runtimeOptions, binary }),
  )
  const proxies = options.front ? setUpProxies(options, data, ports, env, runtimes) : null
  if (proxies !== null) await serveProcessMetrics(() => pids.values())
  let stopping = false
  const stop = async (exitCode: number) => {
    if (stopping) return
    stopping = true
    claim?.announce()
    await host.beforeStop?.()
    await shutDown(proxies?.values() ?? [])
    await Promise.all(runtimes.map((runtime) => runtime.stop()))
    removeMembers(data.path)
    process.exit(exitCode)
  }
  stopOnSignals(stop)
  const started = await Promise.all(runtimes.map((runtime) => runtime.start()))
  const isServed = !started.includes(false) && (proxies === null || (await listen(proxies)))
  if (!isServed) {
    if (!stopping) {
      await Promise.all(runtimes.map((runtime) => runtime.stop()))
      removeMembers(data.path)
      // Throws a more specific error if a port is in use.
      await choosePorts(ports.common, names)
      throw new StartError('workerd failed to start. See its output above.')
    }
    return
  }
  const faults = data.separate
    ? await superviseProcesses(options, data, ports, pids, runtimes)
    : null
  if (options.replicas?.length && !stopping) {
    const address = processesOf(data, ports, options)[0]?.sockets[0]?.address ?? ''
    await addReplicas(address, options.replicas, env.QUORATE_ROOT_PASSWORD)
  }
  if (
    claim &&
    !stopping &&
    !(await startBridge(claim.wrangler, claim.service, data.path, bindingKey))
  ) {
    if (!options.isServiceOptional) await stop(1)
    claim.release()
    claim = undefined
  }
  if (stopping) return
  confirmDataDir(data)
  const authRequired = 'QUORATE_ROOT_PASSWORD' in env
  const mode = { ...options, service: claim?.service, authRequired, isBrief: !host.readsStdin }
  process.stdout.write(banner(data, ports, pids, relativeDir, mode))
  if (faults !== null && host.readsStdin) readFaultCommands(faults)
  const url = urlAt(ports, ports.common)
  claim?.announce(url)
  return { url, stop }
}

function stopOnSignals(stop: LocalCluster['stop']): void {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => stop(0))
  // Keep running if the reader of stdout or stderr goes away.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {})
  watchNpm(() => stop(0))
}

/** Uses the cluster that another process runs. */
function joinCluster(owner: Owner, { service }: Options, host: Host): LocalCluster {
  const { url } = owner
  const fact = describeOwner(owner, service)
  if (!url || !host.canJoin)
    throw new OptionError(`${fact}. Use it, stop it, or change "service" in this app's binding.`)
  process.stderr.write(
    `quorate: ${fact} on ${url}. This app uses it, with the options that it was started with.\n`,
  )
  let stopped: Promise<void> | undefined
  const stop = (exitCode: number) =>
    (stopped ??= Promise.resolve(host.beforeStop?.()).then(() => process.exit(exitCode)))
  stopOnSignals(stop)
  return { url, stop }
}

function describeOwner({ dataDir }: Owner, service: string | undefined): string {
  return `the cluster in ${dataDir} already serves "${service}"`
}

/** Reserves the service's name, or returns its owner. Returns undefined if bindings are off. */
async function claimBinding(
  { service, isServiceOptional, dataDir, tls }: Options,
  env: Readonly<Record<string, string>>,
) {
  if (service === undefined) return undefined
  const turnOff = (reason: string) =>
    void process.stderr.write(`quorate: service bindings are off, because ${reason}\n`)
  // Every local process can call a registered service as any user.
  if ('QUORATE_ROOT_PASSWORD' in env || tls?.clientCertAuth || tls?.trustedCa !== undefined)
    return turnOff('they would bypass the root password or client certificates')
  try {
    const wrangler = findWrangler(process.cwd())
    const claim = await claimService(service, dataDir)
    if ('owner' in claim && isServiceOptional)
      return turnOff(
        `${describeOwner(claim.owner, service)}. Apps keep using that cluster. For this one, pass --service with another name.`,
      )
    return { ...claim, service, wrangler }
  } catch (error) {
    if (!isServiceOptional) throw error
    return turnOff(`their setup failed: ${Object(error).message}`)
  }
}

/** Starts fault injection and, in strict mode, the memory limit. */
async function superviseProcesses(
  options: Options,
  data: DataDir,
  ports: Ports,
  pids: ReadonlyMap<string, number>,
  runtimes: readonly Runtime[],
): Promise<Faults> {
  // Socket paths are relative to this directory.
  process.chdir(join(data.path, 'run'))
  const processes = processesOf(data, ports, options).flatMap(({ name, sockets }, i) => {
    const [address, runtime] = [sockets[0]?.address, runtimes[i]]
    if (address === undefined || runtime === undefined) return []
    return [{ name, address, runtime, pid: () => pids.get(name) }]
  })
  const members = allMembers(data).flatMap((member) => {
    const own = processes.find(({ name }) => name === member.name)
    return own === undefined ? [] : [{ ...member, ...own }]
  })
  const names = processes.map(({ name }) => name)
  const faults = new Faults(members, names, options.strict)
  if (options.strict) for (const target of processes) void enforceMemoryLimit(target, faults)
  await serveFaultCommands(faults)
  return faults
}

/** Creates the gRPC proxies. Throws an OptionError if TLS cannot be set up. */
function setUpProxies(
  { tls }: Options,
  data: DataDir,
  ports: Ports,
  { [GRPC_SECRET]: secret = '' }: Readonly<Record<string, string>>,
  runtimes: readonly Runtime[],
): Proxies {
  if (tls === undefined) return createProxies(ports, data, { secret }, runtimes)
  try {
    return createProxies(ports, data, { tls: tlsOptions(data.path, tls), secret }, runtimes)
  } catch (error) {
    const detail = error instanceof Error ? error.message : error
    throw new OptionError(`cannot set up TLS: ${detail}`)
  }
}

/** Describes a workerd process: its sockets and the member that it hosts. */
interface Process {
  readonly name: string
  readonly sockets: readonly Socket[]
  /**
   * The member that this process hosts. Null for the shared process, which hosts every member that
   * does not have its own process, and for the additional edges, which host none.
   */
  readonly member: string | null
}

/**
 * Returns the workerd processes to run. By default there is only one. If --separate is set, the
 * edge, each initial member and each read replica get their own process. Strict mode adds more edge
 * processes.
 */
function processesOf(
  { initialMembers, replicas, separate }: DataDir,
  ports: Ports,
  { front, strict, service }: Options,
): readonly Process[] {
  const addressOf = (name: string, port: number): string =>
    front ? `${UNIX}${portSocket(name)}` : `${HOST}:${port}`
  const cluster: Socket = { name: 'cluster', address: addressOf('cluster', ports.common) }
  const memberSockets = ports.members.map(({ name, port }): Socket => {
    return { name, address: addressOf(name, port), entrypoint: name }
  })
  const watch = front ? [WATCH_SOCKET] : []
  const address = `${UNIX}${portSocket('binding')}`
  const edge =
    service === undefined
      ? [cluster]
      : [cluster, { name: 'binding', address, entrypoint: 'bindingPort' }]
  if (!separate)
    return [{ name: 'workerd', sockets: [...edge, ...memberSockets, ...watch], member: null }]
  const inside = (process: string): Socket => {
    return { name: 'inside', address: `${UNIX}${insideSocket(process)}`, entrypoint: 'inside' }
  }
  const isInitialMember = (name: string): boolean =>
    initialMembers.some((initialMember) => initialMember.name === name)
  const shared = memberSockets.filter(({ name }) => !isInitialMember(name))
  return [
    { name: EDGE, sockets: [...edge, ...shared, inside(EDGE), ...watch], member: null },
    ...memberSockets
      .filter(({ name }) => isInitialMember(name))
      .map((socket) => {
        const { name } = socket
        return { name, sockets: [socket, inside(name), ...watch], member: name }
      }),
    ...replicas.map(replicaName).map((name) => ({ name, sockets: [inside(name)], member: name })),
    ...(strict ? EXTRA_EDGES : []).map((name) => {
      const api = { name: 'api', address: `${UNIX}${insideSocket(apiOf(name))}` }
      return { name, sockets: [api, inside(name)], member: null }
    }),
  ]
}

/** Writes the run files and returns each process's options. PIDs are recorded in `pids` by name. */
function prepare(
  options: Options,
  data: DataDir,
  ports: Ports,
  env: Readonly<Record<string, string>>,
  pids: Map<string, number>,
): Omit<RuntimeOptions, 'binary'>[] {
  const regions = allMembers(data).map(({ region }) => region)
  const distances = options.rtt === undefined ? null : readDistances(options.rtt, regions)
  const worker = bundle(
    options.entry,
    ports.members.map((member) => member.name),
    data.separate,
  )
  const processes = processesOf(data, ports, options)
  const configs = processes.map(({ name, sockets }) =>
    workerdConfig({
      compatibility: compatibility(),
      sockets,
      strict: options.strict,
      vars: {
        QUORATE_MEMBERS: data.initialMembers.map((initialMember) => initialMember.name).join(','),
        QUORATE_REGIONS: data.initialMembers.map((initialMember) => initialMember.region).join(','),
        QUORATE_REPLICAS: data.replicas.join(),
        ...options.vars,
        ...(distances === null ? {} : { QUORATE_RTT: JSON.stringify(distances) }),
        ...(data.separate ? { QUORATE_PROCESS: name } : {}),
        ...(options.strict ? { QUORATE_STRICT: 'true' } : {}),
        QUORATE_SUBREQUEST_LIMIT: String(
          options.strict ? PRODUCTION_RULES.subrequests : LOCAL_SUBREQUEST_LIMIT,
        ),
        // Disable the data center lookup. A local cluster has no data center and no outbound
        // network access.
        QUORATE_TRACE_URL: '',
        QUORATE_CLIENT_URLS: ports.members
          .map((member) => `${member.name}=${urlAt(ports, member.port)}`)
          .join(','),
      },
      secrets: Object.keys(env),
      others: [
        ...processes.filter((other) => other.name !== name).map((other) => other.name),
        ...(options.strict && name === EDGE ? EXTRA_EDGES.map(apiOf) : []),
        ...(options.front ? [METRICS] : []),
      ],
    }),
  )
  // All validation has passed, so the directory can now be written.
  initDataDir(data)
  writeRunFile(data.path, 'worker.js', worker)
  return processes.map(({ name, sockets, member }, i) => {
    const configFile = writeRunFile(data.path, `${name}.capnp`, configs[i] ?? '')
    return {
      name,
      autoRestart: options.restarts,
      configFile,
      experimental: options.strict,
      socketFiles: sockets
        .filter(({ address }) => address.startsWith(UNIX))
        .map(({ address }) => join(dirname(configFile), address.slice(UNIX.length))),
      // workerd would run the alarms that it finds in a shared directory.
      dataPath: EXTRA_EDGES.includes(name)
        ? makeDir(data.path, join('run', name))
        : objectsDir(data, member),
      backupsPath: makeDir(data.path, 'backups'),
      lock: data.lock,
      sockets: sockets.map((socket) => socket.name),
      env,
      log: (line) => {
        if (options.verbose || !isRoutineLine(line)) process.stderr.write(`${line}\n`)
      },
      onStart: (pid) => {
        pids.set(name, pid)
        if (data.separate) writeMembers(data.path, describeMembers(data, ports, pids))
      },
    }
  })
}

/** Returns the contents of members.json. */
function describeMembers(data: DataDir, ports: Ports, pids: ReadonlyMap<string, number>): object[] {
  return allMembers(data).map(({ name, region }) => {
    const port = ports.members.find((member) => member.name === name)?.port
    // A read replica has no port of its own.
    const url =
      port === undefined ? `${urlAt(ports, ports.common)}/members/${name}` : urlAt(ports, port)
    return { name, region, pid: pids.get(name) ?? null, url, directory: objectsDir(data, name) }
  })
}

/**
 * Returns the environment variables to pass on to the Worker. As in a deployment, they configure
 * password hashing, JWT keys, access control and backup retention.
 *
 * The setting that trusts Cloudflare's client certificate checks is not passed on, because a local
 * cluster verifies certificates in its gRPC proxies. The result also includes the secret that the
 * proxies share with the members. By default, a new secret is generated on each start.
 */
function authEnv(source: Readonly<Record<string, string | undefined>>): Record<string, string> {
  const env: Record<string, string> = {
    [GRPC_SECRET]: randomBytes(32).toString('hex'),
    QUORATE_ENVIRONMENT: 'local',
  }
  for (const [name, value] of Object.entries(source)) {
    if (
      /^QUORATE_(OPEN|ENVIRONMENT|GRPC_SECRET|(JWT|PASSWORD|ROOT|BACKUP)_[A-Z0-9_]+)$/.test(name) &&
      value
    )
      env[name] = value
  }
  return env
}
