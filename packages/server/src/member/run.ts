/**
 * Implements `quorate etcd`, which runs one self-hosted member as the etcd binary does. This Node
 * process is called the starter. It listens on the ports, and runs the member's Worker in a workerd
 * child process.
 */
import { createHash } from 'node:crypto'
import { chmodSync, rmSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { GrpcProxy, TlsFiles } from '@quorate/grpc'
import { bundle, compatibility } from '../runtime/bundle.ts'
import {
  insideSocket,
  portSocket,
  type Socket,
  UNIX,
  WATCH_SOCKET,
  workerdConfig,
} from '../runtime/config.ts'
import { lockDir, makeDir, writeRunFile } from '../runtime/data-dir.ts'
import { METRICS, serveProcessMetrics } from '../runtime/process-metrics.ts'
import { GRPC_SECRET, shutDown } from '../runtime/proxies.ts'
import { Runtime } from '../runtime/runtime.ts'
import { tlsOptions } from '../runtime/tls.ts'
import { ownWorkerd } from '../runtime/toolchain.ts'
import { connectionOptions, serveClients } from './clients.ts'
import { type BootstrapRecord, MEMBER_DIR, type MemberDir, openMemberDir } from './data.ts'
import { FlagError, type Flags } from './flags.ts'
import { type Log, openLog } from './log.ts'
import { serveMetrics } from './metrics.ts'
import { acceptPeers, relayToPeers } from './peers.ts'
import { peerSecurity, tlsBounds } from './security.ts'
import { buildSettings, type Settings } from './settings.ts'
import { StorageGuard } from './storage-guard.ts'
import { closeStorage, forceNewCluster, handOver, superviseMember } from './supervisor.ts'
import { addressOf, listenURLs, parseInitialCluster, parseURLList, peerListenURLs } from './urls.ts'

/** Names of the sockets between this process and workerd. */
const [CLIENT, INSIDE, STARTER, PEERS] = ['client', 'inside', 'starter', 'peers'] as const

/** The process ID of workerd, once it runs. */
const workerd: number[] = []
/** The gRPC proxies on the client ports. */
const proxies: Pick<GrpcProxy, 'shutdown'>[] = []

/**
 * Runs one member until it is stopped or removed from its cluster, and then exits the process.
 * `warnings` come from parsing the flags. They are logged here because the log cannot be opened
 * until the flags are parsed.
 */
export async function runMember(flags: Flags, warnings: readonly string[] = []): Promise<void> {
  // Make all new files private, including those that workerd creates.
  const umask = process.umask(0o077)
  const log = openLog(flags)
  for (const warning of warnings) log('warn', warning)
  // Every client URL serves both gRPC and JSON.
  const clients = (['listen-client-urls', 'listen-client-http-urls'] as const).flatMap((name) =>
    listenURLs(flags[name], name),
  )
  const metrics = listenURLs(flags['listen-metrics-urls'], 'listen-metrics-urls')
  const listedPeers = listenURLs(flags['listen-peer-urls'], 'listen-peer-urls')
  const path = resolve(flags['data-dir'] || `${flags.name}.etcd`)
  const snapshot = flags['initial-snapshot'] && resolve(flags['initial-snapshot'])
  const lock = await lockDir(path, 'quorate etcd')
  const storage = new StorageGuard(path, log, (message) => fatal(log, message))
  // Check first: `openMemberDir` could otherwise create a new member in place of a lost one.
  storage.checkBeforeStart()
  const dir = openMemberDir(path, lock, () => bootstrapFromFlags(flags))
  const tls = lazyTlsOptions(flags, dir, log)
  const peers = peerListenURLs(listedPeers, flags, dir.bootstrap.initialMembers, (text) =>
    log('warn', text),
  )
  const security = peerSecurity(flags, peers, () => pairOf(tls().files), {
    env: process.env,
    bootstrap: dir.bootstrap,
  })
  if (security.warning !== undefined) log('warn', security.warning)
  const settings = buildSettings(flags, dir.bootstrap, clients, process.env)
  const options = {
    ...connectionOptions(flags),
    secret: settings.secrets[GRPC_SECRET] ?? '',
    ...(clients.some(({ isSecure }) => isSecure) && { tls: tls() }),
  }
  const runtime = prepare(dir, settings, storage, log)
  stopOnSignal(runtime, storage, log)
  // Use relative socket paths, because a socket path is limited to 107 bytes.
  process.chdir(join(path, 'run'))
  await serveProcessMetrics(() => workerd)
  rmSync(insideSocket(PEERS), { force: true })
  await relayToPeers(insideSocket(PEERS), security, log)
  const supervision = {
    socket: insideSocket(STARTER),
    // The first initial member bootstraps the cluster.
    bootstraps:
      dir.bootstrap.key !== null && dir.bootstrap.initialMembers[0]?.key === dir.bootstrap.key,
    snapshot,
    storage,
    password: settings.secrets.QUORATE_ROOT_PASSWORD,
    log,
  }
  let started: Promise<boolean> | undefined
  const start = async (): Promise<void> => {
    started ??= runtime.start()
    if (!(await started)) fatal(log, 'workerd failed to start; see its output above')
  }
  if (flags['force-new-cluster']) await forceNewCluster(supervision, path, start)
  await acceptPeers(peers, insideSocket(INSIDE), security, log)
  const upstream = { socketPath: portSocket(CLIENT), watchRoute: () => runtime.watchRoute(CLIENT) }
  await serveClients(clients, upstream, options, proxies, log)
  await serveMetrics(metrics, portSocket(CLIENT), tls, log)
  // As in etcd, the operator's umask decides who may connect to a Unix socket.
  for (const { address } of [...clients, ...metrics])
    if ('path' in address) chmodSync(address.path, 0o777 & ~umask)
  await start()
  await superviseMember(supervision)
  await shutDown(proxies)
  await runtime.stop()
  process.exit(0)
}

function fatal(log: Log, message: string): never {
  log('fatal', message)
  process.exit(1)
}

/** Builds the bootstrap record of a new member from the flags. */
function bootstrapFromFlags(flags: Flags): BootstrapRecord {
  const ownUrls = parseURLList(flags['initial-advertise-peer-urls'], 'initial-advertise-peer-urls')
  const state = flags['initial-cluster-state']
  if (state === 'existing') return { key: null, initialMembers: [] }
  if (state !== 'new')
    throw new FlagError(
      `--initial-cluster-state: ${JSON.stringify(state)} must be "new" or "existing"`,
    )
  const cluster = flags['initial-cluster'] || ownUrls.map((url) => `${flags.name}=${url}`).join()
  const initialMembers = parseInitialCluster(cluster)
  const self = initialMembers.find(({ name }) => name === flags.name)
  if (self === undefined)
    throw new FlagError(
      `couldn't find local name ${JSON.stringify(flags.name)} in the initial cluster configuration`,
    )
  if (self.peerURLs.join() !== ownUrls.toSorted().join())
    throw new FlagError(
      `--initial-cluster has ${flags.name}=${self.peerURLs.join()} but --initial-advertise-peer-urls=${ownUrls.join()}`,
    )
  const token = createHash('sha256').update(flags['initial-cluster-token']).digest('hex')
  return { key: self.key, initialMembers, token }
}

/** Returns a function that builds the TLS options for the client ports on demand. */
function lazyTlsOptions(flags: Flags, dir: MemberDir, log: Log) {
  const fileOf = (name: 'cert-file' | 'key-file' | 'trusted-ca-file' | 'client-crl-file') =>
    flags[name] === '' ? undefined : resolve(flags[name])
  // Resolve the paths now, before the process changes its working directory.
  const [cert, key] = [fileOf('cert-file'), fileOf('key-file')]
  const [trustedCa, crl] = [fileOf('trusted-ca-file'), fileOf('client-crl-file')]
  return () => {
    const pair = cert !== undefined && key !== undefined ? { cert, key } : null
    if (pair === null && !flags['auto-tls'] && !flags['peer-auto-tls'])
      throw new FlagError('https URLs need --cert-file and --key-file, or --auto-tls')
    const years = flags['self-signed-cert-validity']
    if (pair === null && !/^[1-9]\d{0,2}$/.test(years))
      throw new FlagError(
        `--self-signed-cert-validity: ${JSON.stringify(years)} is not a valid number of years`,
      )
    const clientCertAuth = flags['client-cert-auth']
    const options = tlsOptions(
      dir.path,
      { pair, years: Number(years), trustedCa, clientCertAuth, crl },
      hostsOf(flags),
    )
    return {
      ...options,
      bounds: tlsBounds(flags),
      log: (line: string) => log('warn', line),
      onRefused: (reason: string) =>
        log('warn', 'rejected connection on client endpoint', { reason }),
    }
  }
}

/** Returns only the certificate and key, because the client CA and CRL do not apply to peers. */
function pairOf({ cert, key }: TlsFiles): TlsFiles {
  return { cert, key }
}

/** Returns the host names and addresses that clients use to reach this member. */
function hostsOf(flags: Flags): readonly string[] {
  const names = ['listen-client-urls', 'listen-client-http-urls', 'advertise-client-urls'] as const
  const urls = names.flatMap((name) => parseURLList(flags[name], name))
  return urls.map(addressOf).flatMap((address) => ('host' in address ? [address.host] : []))
}

/** Writes the Worker bundle and workerd's configuration, and returns the runtime. */
function prepare(
  { path, lock }: MemberDir,
  { vars, secrets }: Settings,
  storage: StorageGuard,
  log: Log,
): Runtime {
  const sockets: Socket[] = [
    { name: CLIENT, address: `${UNIX}${portSocket(CLIENT)}` },
    { name: INSIDE, address: `${UNIX}${insideSocket(INSIDE)}`, entrypoint: INSIDE },
    { name: STARTER, address: `${UNIX}${insideSocket(STARTER)}`, entrypoint: STARTER },
  ]
  const config = workerdConfig({
    compatibility: compatibility(),
    sockets: [...sockets, WATCH_SOCKET],
    vars,
    secrets: [...Object.keys(secrets), 'QUORATE_POSITION'],
    others: [PEERS, METRICS],
    pinned: true,
  })
  const worker = fileURLToPath(new URL('member.worker.ts', import.meta.url))
  writeRunFile(path, 'worker.js', bundle(worker, []))
  const configFile = writeRunFile(path, 'member.capnp', config)
  return new Runtime({
    name: 'the member',
    // A server must not run code from the directory in which it happens to start.
    binary: ownWorkerd(),
    autoRestart: true,
    configFile,
    socketFiles: sockets.map(({ address }) =>
      join(dirname(configFile), address.slice(UNIX.length)),
    ),
    dataPath: makeDir(path, MEMBER_DIR),
    backupsPath: makeDir(path, 'backups'),
    lock,
    sockets: [...sockets, WATCH_SOCKET].map(({ name }) => name),
    env: secrets,
    beforeStart: (exitCode) => {
      if (exitCode) storage.onFailure(`workerd exited with code ${exitCode}`)
      storage.checkBeforeStart()
      return { QUORATE_POSITION: JSON.stringify(storage.position) }
    },
    log: log.line,
    onStart: (pid) => {
      workerd[0] = pid
    },
  })
}

/** Shuts down gracefully on SIGINT or SIGTERM, then re-raises the signal, as etcd does. */
function stopOnSignal(runtime: Runtime, storage: StorageGuard, log: Log): void {
  let isStopping = false
  const stop = async (signal: NodeJS.Signals): Promise<void> => {
    if (isStopping) return
    isStopping = true
    log('info', 'received signal; shutting down', { signal })
    await handOver(insideSocket(STARTER))
    await shutDown(proxies)
    await closeStorage(insideSocket(STARTER), storage)
    await runtime.stop()
    process.off(signal, stop)
    if (process.pid === 1) process.exit(0)
    process.kill(process.pid, signal)
  }
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, stop)
}
