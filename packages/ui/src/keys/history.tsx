/** Shows the previous versions of a key, back to the last compaction. */

import type { Entry } from '@quorate/client'
import { useEffect, useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import { hasReason } from '../reason.ts'
import type { Session } from '../session.ts'
import { Diff } from './diff.tsx'
import { formatBytes } from './value.ts'

/** The number of versions loaded at a time. Each takes one request. */
const PAGE_SIZE = 10

interface HistoryPage {
  /** Newest first. */
  readonly versions: readonly Entry[]
  /** Why there are no older versions, or null if more may be loaded. */
  readonly end: string | null
}

/** Returns the previous version, or a message that explains why there is none. */
async function previousVersion(session: Session, { keyBytes, revision, version }: Entry) {
  if (version === 1) return `Created at revision ${revision}.`
  try {
    const older = await session.client.get(keyBytes, { revision: revision - 1n })
    return older ?? `Created at revision ${revision}.`
  } catch (error) {
    if (hasReason(error, 'compacted')) return 'Older versions have been compacted.'
    throw error
  }
}

async function loadOlder(session: Session, versions: readonly Entry[]): Promise<HistoryPage> {
  const all = [...versions]
  for (let read = 0; read < PAGE_SIZE; read++) {
    const older = await previousVersion(session, all.at(-1) as Entry)
    if (typeof older === 'string') return { versions: all, end: older }
    all.push(older)
  }
  return { versions: all, end: null }
}

export interface HistoryProps {
  readonly session: Session
  readonly entry: Entry
  readonly onRestore: (value: Uint8Array) => void
}

export function History({ session, entry, onRestore }: HistoryProps) {
  const [past, setPast] = useState<HistoryPage | null>(null)
  const [error, setError] = useState<string | null>(null)
  /**
   * The revision to compare every version against. If null, each version is compared with the one
   * before it.
   */
  const [base, setBase] = useState<bigint | null>(null)
  const read = (versions: readonly Entry[]) =>
    loadOlder(session, versions).then(setPast, (thrown) => setError(describeError(thrown)))
  useEffect(() => {
    void read([entry])
  }, [entry])
  if (error !== null) return <Failure>{error}</Failure>
  if (past === null) return <p class="hint">Loading…</p>
  const { versions } = past
  const baseVersion = versions.find(({ revision }) => revision === base)
  return (
    <div class="history">
      {versions.length > 1 && (
        <label>
          Compare each version with
          <select
            value={String(baseVersion?.revision ?? '')}
            onChange={({ currentTarget: { value } }) =>
              setBase(value === '' ? null : BigInt(value))
            }
          >
            <option value="">the previous version</option>
            {versions.map(({ revision }) => (
              <option key={revision} value={String(revision)}>
                revision {String(revision)}
              </option>
            ))}
          </select>
        </label>
      )}
      {versions.map((version, i) => (
        <Version
          key={version.revision}
          version={version}
          other={baseVersion ?? versions[i + 1]}
          isNow={i === 0}
          onRestore={() => onRestore(version.value)}
        />
      ))}
      {past.end !== null ? (
        <p class="hint">{past.end}</p>
      ) : (
        <button type="button" onClick={() => read(past.versions)}>
          Show older versions
        </button>
      )}
    </div>
  )
}

interface VersionProps {
  readonly version: Entry
  /** The version to compare with, or undefined if there is none. */
  readonly other: Entry | undefined
  readonly isNow: boolean
  readonly onRestore: () => void
}

function Version({ version, other, isNow, onRestore }: VersionProps) {
  const empty = new Uint8Array(0)
  // Always diff from older to newer, whichever version is the base.
  const isOlder = other !== undefined && other.revision > version.revision
  const [from, to] = isOlder ? [version, other] : [other, version]
  return (
    <details open={isNow}>
      <summary>
        <span class="mono">Revision {String(version.revision)}</span>
        <span class="hint">
          version {version.version}, {formatBytes(version.value.length)}
          {isNow && ', current'}
        </span>
      </summary>
      {other === version ? (
        <p class="hint">Other versions are compared with this one.</p>
      ) : (
        <>
          {from !== undefined && (
            <p class="hint">
              From revision {String(from.revision)} to {String(to.revision)}
            </p>
          )}
          <Diff from={from?.value ?? empty} to={to.value} />
        </>
      )}
      {!isNow && (
        <button type="button" onClick={onRestore}>
          Edit from this version
        </button>
      )}
    </details>
  )
}
