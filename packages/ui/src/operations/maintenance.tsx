/** Maintenance tasks: snapshot and compaction. */
import { Compact, Snapshot } from '@quorate/client/rpc'
import { useState } from 'preact/hooks'
import type { ClusterInfo } from '../cluster/poll.ts'
import { formatBytes } from '../keys/raw.ts'
import { describeError } from '../parts/describe-error.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { downloadFile, fileTimestamp } from '../parts/download.ts'
import { Card } from '../parts/layout.tsx'
import { clusterName, type Session } from '../session.ts'

export interface MaintenanceProps {
  readonly session: Session
  readonly cluster: ClusterInfo
  readonly onDone: () => void
}

export function Maintenance({ session, cluster, onDone }: MaintenanceProps) {
  const [isCompacting, setCompacting] = useState(false)
  return (
    <Card title="Maintenance" isFlush>
      <SnapshotTask session={session} />
      <div class="task">
        <p>
          <b>Compact</b>
          <span class="hint">
            Discards old versions of keys to free space. Current values are not affected.
          </span>
        </p>
        <button type="button" onClick={() => setCompacting(true)}>
          Compact history
        </button>
      </div>
      {isCompacting && (
        <CompactDialog
          session={session}
          newest={cluster.revision}
          onDone={onDone}
          onClose={() => setCompacting(false)}
        />
      )}
    </Card>
  )
}

interface CompactProps {
  readonly session: Session
  readonly newest: bigint
  readonly onDone: () => void
  readonly onClose: () => void
}

function CompactDialog({ session, newest, onDone, onClose }: CompactProps) {
  const [text, setText] = useState(String(newest))
  const revision = /^\d{1,18}$/.test(text) ? BigInt(text) : 0n
  return (
    <ConfirmDialog
      title="Compact history?"
      action="Compact"
      isDangerous
      isReady={revision > 0n}
      onConfirm={async () => {
        await session.client.call(Compact, { revision })
        onDone()
      }}
      onClose={onClose}
    >
      <label>
        Up to revision
        <input
          inputMode="numeric"
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </label>
      <p>
        Versions older than this revision can no longer be read, and watches that are further behind
        are canceled. This cannot be undone.
      </p>
    </ConfirmDialog>
  )
}

function SnapshotTask({ session }: { readonly session: Session }) {
  const [progress, setProgress] = useState<string | null>(null)
  const [error, setError] = useState<string | null>(null)
  const [abort, setAbort] = useState<AbortController | null>(null)
  const download = async () => {
    const controller = new AbortController()
    setAbort(controller)
    setError(null)
    try {
      const file = await snapshot(session, controller.signal, (received, remaining) =>
        setProgress(`${formatBytes(received)} of ${formatBytes(received + remaining)}`),
      )
      downloadFile(file, `${clusterName}-${fileTimestamp()}.db`)
    } catch (thrown) {
      if (!controller.signal.aborted) setError(describeError(thrown))
    }
    setAbort(null)
    setProgress(null)
  }
  return (
    <div class="task">
      <p>
        <b>Snapshot</b>
        <span class="hint">
          {progress ??
            'Saves all keys, users and leases in one file that works with etcdutl and quorate.'}
        </span>
      </p>
      {error !== null && <Failure>{error}</Failure>}
      <button type="button" onClick={abort === null ? download : () => abort.abort()}>
        {abort === null ? 'Download snapshot' : 'Cancel'}
      </button>
    </div>
  )
}

function snapshot(
  session: Session,
  signal: AbortSignal,
  onProgress: (received: number, remaining: number) => void,
): Promise<Blob> {
  const parts: BlobPart[] = []
  let received = 0
  let remaining = 1
  return new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason))
    const opening = session.client.open(Snapshot, {}, signal, {
      onMessage: ({ blob, remaining_bytes }) => {
        parts.push(new Blob([blob as BlobPart]))
        received += blob.length
        remaining = Number(remaining_bytes)
        onProgress(received, remaining)
      },
      // A complete snapshot is whole pages followed by a 32-byte checksum.
      onEnd: (error) =>
        remaining === 0 && received % 512 === 32 ? resolve(new Blob(parts)) : reject(error),
    })
    opening.then((stream) => signal.addEventListener('abort', () => stream.close()), reject)
  })
}
