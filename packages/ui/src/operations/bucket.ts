/** Backups in the deployment's bucket, and clusters that begin with one. */
import { hasReason } from '../reason.ts'
import { ask, deploymentURL, rejectionOf, type Session } from '../session.ts'

export interface Backup {
  readonly key: string
  readonly madeAt: Date
  readonly revision: string
}

/** `default/20260101T030000Z-r5-i6-ac7d.db` */
const KEY = /\/(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-r(\d+)-/

function backupOf(key: string): readonly Backup[] {
  const [, year, month, day, hour, minute, second, revision = ''] = KEY.exec(key) ?? []
  // Somebody has put another file there.
  if (year === undefined) return []
  const madeAt = new Date(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`)
  return [{ key, madeAt, revision }]
}

/** The newest first. Null: the deployment has no bucket. */
export async function listBackups({ ask }: Session): Promise<readonly Backup[] | null> {
  try {
    const response = await ask('/backups')
    const { backups } = (await response.json()) as { readonly backups: readonly string[] }
    return backups.flatMap(backupOf).reverse()
  } catch (error) {
    if (hasReason(error, 'noBackupBucket')) return null
    throw error
  }
}

/** What has come of it, in words. */
export async function backUp({ ask }: Session): Promise<string> {
  const response = await ask('/backup', { method: 'POST' })
  const { made, removed } = (await response.json()) as {
    readonly made: boolean
    readonly removed: readonly string[]
  }
  if (!made) return 'Nothing has changed since the last backup: there is no need for another.'
  const gone = removed.length === 0 ? '' : ` ${removed.length} older than those that stay went.`
  return `The backup is made.${gone}`
}

/** Whether somebody may make clusters here, and which there are. */
export type Makers =
  | { readonly kind: 'anyone here'; readonly taken: readonly string[] }
  /** Who knows the deployment's root password. */
  | { readonly kind: 'owner' }

/** As the user, or as the owner by the deployment's root password. Throws who may not. */
export async function makersOf(authorization: string | undefined): Promise<Makers> {
  try {
    const response = await ask(`${deploymentURL}/clusters`, authorization)
    const { clusters } = (await response.json()) as {
      readonly clusters: readonly { readonly name: string; readonly state: string }[]
    }
    // A restore that was cut off goes on under its name.
    const whole = clusters.filter(({ state }) => state !== 'creating')
    return { kind: 'anyone here', taken: whole.map(({ name }) => name) }
  } catch (error) {
    if (hasReason(error, 'ownerRequired')) return { kind: 'owner' }
    if (hasReason(error, 'invalidAuthToken', 'permissionDenied'))
      throw new Error('Clusters are made by root of the cluster default. Log in there to restore.')
    throw error
  }
}

export function ownersAuthorization(password: string): string {
  const bytes = new TextEncoder().encode(`root:${password}`)
  return `Basic ${btoa(String.fromCharCode(...bytes))}`
}

export interface Restoring {
  /** The name of the new cluster. */
  readonly name: string
  /** A file of this computer, or the key of a backup. */
  readonly from: File | string
  readonly authorization: string | undefined
  readonly signal: AbortSignal
  readonly onProgress: (progress: Progress) => void
}

export interface Progress {
  /** A file is sent first, then the new cluster reads it. */
  readonly step: 'send' | 'read'
  /** Bytes. */
  readonly done: number
  readonly total: number
}

/** Makes a cluster that begins with a backup. Returns the revision at which it is. */
export function restore(restoring: Restoring): Promise<string> {
  const { name, from, authorization, signal, onProgress } = restoring
  const query = typeof from === 'string' ? `&from=${encodeURIComponent(from)}` : ''
  // `fetch` does not tell how much has left.
  const request = new XMLHttpRequest()
  return new Promise((resolve, reject) => {
    request.open('POST', `${deploymentURL}/clusters/${name}/restore?progress=true${query}`)
    if (authorization !== undefined) request.setRequestHeader('authorization', authorization)
    request.upload.onprogress = ({ loaded: done, total }) =>
      onProgress({ step: 'send', done, total })
    request.onprogress = () => {
      const lines = request.responseText.matchAll(/"restored":"(\d+)","size":"(\d+)"/g)
      const [, done, total] = [...lines].at(-1) ?? []
      if (done !== undefined) onProgress({ step: 'read', done: Number(done), total: Number(total) })
    }
    request.onload = () => {
      const { status, responseText } = request
      const reason = request.getResponseHeader('quorate-reason')
      if (status !== 200) return reject(rejectionOf(status, responseText, reason))
      const { revision, error } = JSON.parse(responseText.trim().split('\n').at(-1) ?? '')
      if (error === undefined) resolve(revision)
      else reject(rejectionOf(error.http_code, JSON.stringify(error), error.reason))
    }
    request.onerror = () =>
      reject(new Error('The connection was lost. Restore once more: that goes on with it.'))
    signal.addEventListener('abort', () => {
      request.abort()
      reject(signal.reason)
    })
    request.send(typeof from === 'string' ? null : from)
  })
}
