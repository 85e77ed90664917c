/** Requests to list, create and restore backups. */
import type { BackupList, BackupResult } from '@quorate/client/internal'
import { hasReason } from '../reason.ts'
import { deploymentURL, httpError, listClusters, type Session } from '../session.ts'

export interface Backup {
  readonly key: string
  readonly createdAt: Date
  readonly revision: string
  readonly requestedBy: 'Owner' | 'Cluster admin'
}

/** Matches a backup key such as `default/20260101T030000Z-r5-i6-ac7d.db`. */
const KEY = /\/(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-r(\d+)-/

function parseBackupKey(key: string, requestedBy: Backup['requestedBy']): readonly Backup[] {
  const [, year, month, day, hour, minute, second, revision = ''] = KEY.exec(key) ?? []
  // Ignore objects that are not backups.
  if (year === undefined) return []
  const createdAt = new Date(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`)
  return [{ key, createdAt, revision, requestedBy }]
}

/** Returns the backups, newest first, or null if the deployment has no bucket. */
export async function listBackups({ request }: Session): Promise<readonly Backup[] | null> {
  try {
    const response = await request('/backups')
    const { backups, admin_backups = [] }: BackupList = await response.json()
    const all = [
      ...admin_backups.flatMap((key) => parseBackupKey(key, 'Cluster admin')),
      ...backups.flatMap((key) => parseBackupKey(key, 'Owner')),
    ]
    return all.sort((a, b) => a.createdAt.getTime() - b.createdAt.getTime()).reverse()
  } catch (error) {
    if (hasReason(error, 'noBackupBucket')) return null
    throw error
  }
}

/** Creates a backup and returns a status message. */
export async function backUp({ request }: Session): Promise<string> {
  const response = await request('/backup', { method: 'POST' })
  const { created, removed }: BackupResult = await response.json()
  if (!created) return 'No backup needed: nothing has changed since the last one.'
  const deleted = removed.length === 0 ? '' : ` Old backups deleted: ${removed.length}.`
  return `Backup created.${deleted}`
}

/** Returns the names that a new cluster cannot have. Throws if the caller may not list clusters. */
export async function takenNames(authorization: string | undefined): Promise<readonly string[]> {
  try {
    // An interrupted restore can be resumed under the same name.
    const clusters = await listClusters(authorization)
    return clusters.filter(({ state }) => state !== 'creating').map(({ name }) => name)
  } catch (error) {
    if (hasReason(error, 'ownerRequired'))
      throw new Error('Incorrect root password for this deployment.')
    if (hasReason(error, 'invalidAuthToken', 'permissionDenied', 'userEmpty'))
      throw new Error(
        'Only root of the default cluster can create clusters. Log in there to restore.',
      )
    throw error
  }
}

export function adminAuthorization(password: string): string {
  const bytes = new TextEncoder().encode(`root:${password}`)
  return `Basic ${btoa(String.fromCharCode(...bytes))}`
}

export interface RestoreOptions {
  /** The name of the new cluster. */
  readonly name: string
  /** A local file, or the key of a backup in the bucket. */
  readonly from: File | string
  readonly authorization: string | undefined
  readonly signal: AbortSignal
  readonly onProgress: (progress: Progress) => void
}

export interface Progress {
  /**
   * The current step. The file is uploaded first (`send`), and then the new cluster reads it
   * (`read`).
   */
  readonly step: 'send' | 'read'
  /** In bytes. */
  readonly done: number
  readonly total: number
}

/** Restores a backup into a new cluster and returns its revision. */
export function restore(options: RestoreOptions): Promise<string> {
  const { name, from, authorization, signal, onProgress } = options
  const query = typeof from === 'string' ? `&from=${encodeURIComponent(from)}` : ''
  // Use XMLHttpRequest, because `fetch` does not report upload progress.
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
      if (status !== 200) return reject(httpError(status, responseText, reason))
      const { revision, error } = JSON.parse(responseText.trim().split('\n').at(-1) ?? '')
      if (error === undefined) resolve(revision)
      else reject(httpError(error.http_code, JSON.stringify(error), error.reason))
    }
    request.onerror = () =>
      reject(new Error('The connection was lost. Start the restore again to resume it.'))
    signal.addEventListener('abort', () => {
      request.abort()
      reject(signal.reason)
    })
    request.send(typeof from === 'string' ? null : from)
  })
}
