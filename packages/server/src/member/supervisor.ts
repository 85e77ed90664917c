/** Supervises a member: bootstraps the cluster, reports readiness, and detects removal. */
import { spawn } from 'node:child_process'
import { createReadStream, existsSync } from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { replaceFile } from './data.ts'
import type { Log } from './log.ts'
import type { Position } from './position.ts'
import type { StorageGuard } from './storage-guard.ts'
import type { WorkerStatus } from './wire.ts'

/** The polling intervals before and after the member is ready, in milliseconds. */
const FAST_POLL_MS = 50
const SLOW_POLL_MS = 1000
/** How long a stopping member waits for the leadership transfer, in milliseconds. */
const HAND_OVER_MS = 3000
/** How long a stopping member waits for its database to be checkpointed, in milliseconds. */
const CLOSE_MS = 10_000
/** How long to wait before polling again after a failed status request, in milliseconds. */
const RETRY_MS = 500
/** How often to log what the startup is waiting for, in milliseconds. */
const LOG_INTERVAL_MS = 10_000

export interface Supervision {
  /** The Unix socket of the Worker's `starter` entrypoint. */
  readonly socket: string
  /** Whether this member bootstraps the cluster. */
  readonly bootstraps: boolean
  /** The snapshot file to bootstrap from, or '' for an empty cluster. */
  readonly snapshot: string
  readonly storage: StorageGuard
  /** The root password, if there is one. */
  readonly password: string | undefined
  readonly log: Log
}

/** Polls the member, and resolves when it has been removed from the cluster. */
export async function superviseMember(supervision: Supervision): Promise<void> {
  const { bootstraps, log } = supervision
  let hasServed = false
  let isBootstrapping = false
  let nextLogAt = Date.now() + LOG_INTERVAL_MS
  for (;;) {
    const mayBootstrap = bootstraps && !isBootstrapping
    const status = await poll(supervision)
    if (status?.state === 'removed') {
      log('warn', 'the member has been permanently removed from the cluster')
      log('warn', 'the data-dir used by this member must be removed')
      return
    }
    if (status?.state === 'uninitialized' && mayBootstrap) {
      // Do not await the bootstrap. It blocks until all initial members are up, and this loop must
      // keep recording the member's position in the meantime.
      isBootstrapping = true
      void bootstrapCluster(supervision).then(() => (isBootstrapping = false))
    }
    const isReady = status?.state === 'ready' && !hasServed
    // Any member may enable auth, because the member that bootstrapped the cluster may have stopped
    // before it could do so.
    if (isReady && status.needsAuth) await enableAuth(supervision)
    else if (isReady) {
      hasServed = true
      log('info', 'ready to serve client requests', {
        'cluster-id': status.cluster,
        'local-member-id': status.member,
      })
      notifySystemd()
    }
    if (!hasServed && Date.now() > nextLogAt) {
      nextLogAt = Date.now() + LOG_INTERVAL_MS
      log('warn', WAITING[status?.state ?? 'starting'])
    }
    await sleep(hasServed && status !== null ? SLOW_POLL_MS : FAST_POLL_MS)
  }
}

/**
 * Fetches the member's status and records its position. Returns null if the status is currently
 * unavailable. Exits the process if the storage is damaged.
 */
async function poll({ socket, storage }: Supervision): Promise<WorkerStatus | null> {
  storage.checkDatabaseExists()
  // The request fails while workerd is restarting, and returns 503 while the member is shutting
  // down.
  const response = await callWorker(socket, 'GET', '/status').catch(() => null)
  if (response === null || response.status === 503) return null
  if (response.status !== 200) {
    storage.onFailure(response.body)
    return sleep(RETRY_MS, null)
  }
  const status = JSON.parse(response.body) as WorkerStatus
  if (status.state === 'damaged') storage.fail(status.failure ?? '')
  if (status.state === 'ready') storage.onHealthy()
  else if (status.failure !== undefined) storage.onFailure(status.failure)
  if (status.position !== undefined) await storage.record(status.position)
  return status
}

const WAITING: Readonly<Record<WorkerStatus['state'], string>> = {
  uninitialized:
    'waiting to join a cluster: a new cluster needs all members of --initial-cluster, ' +
    "and an existing one needs this member's peer URL (etcdctl member add)",
  starting: 'waiting for a leader: check that a majority of the members is running',
  ready: 'waiting for auth to be enabled',
  removed: '',
  damaged: '',
}

/** Transfers leadership to another member, if this one is the leader. */
export async function handOver(socket: string): Promise<void> {
  const timeout = sleep(HAND_OVER_MS, undefined, { ref: false })
  await Promise.race([callWorker(socket, 'POST', '/hand-over').catch(() => {}), timeout])
}

/** Checkpoints and closes the database, and records its final position. The member stays down. */
export async function closeStorage(socket: string, storage: StorageGuard): Promise<void> {
  let isTimedOut = false
  const close = async (): Promise<void> => {
    // A service manager may have signaled workerd too. Retry the request until workerd has
    // restarted.
    for (; !isTimedOut; await sleep(FAST_POLL_MS)) {
      const response = await callWorker(socket, 'POST', '/close').catch(() => null)
      const position: Position | null = response?.status === 200 ? JSON.parse(response.body) : null
      if (position !== null) await storage.record(position)
      // On a full disk the checkpoint fails and the write-ahead log remains, so stop retrying.
      if (!storage.hasWal || storage.isDiskFull) return
    }
  }
  await Promise.race([close().catch(() => {}), sleep(CLOSE_MS, undefined, { ref: false })])
  isTimedOut = true
}

async function bootstrapCluster({ socket, snapshot, password, log }: Supervision): Promise<void> {
  const path = snapshot === '' ? '/bootstrap' : '/clusters/default/restore'
  const { status, body } = await callWorker(socket, 'POST', path, {
    password,
    file: snapshot,
  }).catch(({ message }: Error) => ({ status: 503, body: message }))
  if (status < 300) {
    log('info', 'bootstrapped the cluster', snapshot === '' ? {} : { from: snapshot })
    if (snapshot !== '') for (const warning of JSON.parse(body).warnings ?? []) log('warn', warning)
  } else if (snapshot !== '' && status < 500) {
    log('fatal', `--initial-snapshot: ${body.trim()}`)
    process.exit(1)
  } else {
    log('debug', 'could not bootstrap the cluster yet', { reason: body.trim() })
    await sleep(FAST_POLL_MS)
  }
}

async function enableAuth({ socket, log }: Supervision): Promise<void> {
  const { status, body } = await callWorker(socket, 'POST', '/enable-auth').catch(
    ({ message }: Error) => ({ status: 503, body: message }),
  )
  if (status < 300) log('info', 'auth is enabled, because QUORATE_ROOT_PASSWORD is set')
  else log('debug', 'auth is not enabled yet', { reason: body.trim() })
}

/**
 * Applies `--force-new-cluster`. The flag takes effect only once per data directory. Otherwise,
 * leaving it in a systemd unit file would remove any members that were added later. It counts as
 * applied even if there were no other members to remove.
 *
 * Call this before opening the ports, so that no member can be added while it runs. `start` starts
 * workerd.
 */
export async function forceNewCluster(
  supervision: Supervision,
  path: string,
  start: () => Promise<void>,
): Promise<void> {
  const { socket, log } = supervision
  const marker = join(path, 'force-new-cluster-applied')
  if (existsSync(marker))
    return log('warn', `--force-new-cluster was already applied and is ignored: remove it`, {
      hint: `to apply it again, remove ${marker}`,
    })
  await start()
  let member = await poll(supervision)
  while (member === null) member = await sleep(FAST_POLL_MS).then(() => poll(supervision))
  if ((member.members ?? 0) > 1) {
    const json = { force: true }
    const { status, body } = await callWorker(socket, 'POST', `/members/${member.name}/recover`, {
      json,
    })
    if (status >= 300) {
      log('fatal', `--force-new-cluster: ${body.trim()}`)
      process.exit(1)
    }
    log('warn', 'forced a new cluster with this member only')
  } else log('warn', '--force-new-cluster found no other members, and is ignored from now on')
  await replaceFile(marker, '')
}

interface Body {
  readonly password?: string | undefined
  readonly file?: string
  readonly json?: object
}

function callWorker(
  socketPath: string,
  method: string,
  path: string,
  { password, file = '', json }: Body = {},
): Promise<{ readonly status: number; readonly body: string }> {
  const auth = password === undefined ? {} : { auth: `root:${password}` }
  return new Promise((resolve, reject) => {
    const headers = { host: 'localhost' }
    const outgoing = request({ socketPath, method, path, headers, ...auth }, (response) =>
      text(response).then((body) => resolve({ status: response.statusCode ?? 0, body }), reject),
    )
    outgoing.on('error', reject)
    if (file === '') outgoing.end(json && JSON.stringify(json))
    else
      createReadStream(file)
        .on('error', ({ message }) => {
          // Report a client error, because a retry could not read the file either.
          resolve({ status: 400, body: message })
          outgoing.destroy()
        })
        .pipe(outgoing)
  })
}

/**
 * Notifies systemd of readiness. Uses systemd-notify, because Node has no Unix datagram sockets.
 */
function notifySystemd(): void {
  if (process.env.NOTIFY_SOCKET === undefined) return
  spawn('systemd-notify', ['--ready'], { stdio: 'ignore' }).on('error', () => {})
}
