/** Saving a snapshot to a file. */
import { expect, test } from 'vitest'
import { receiveSnapshot } from '../src/commands/snapshot.ts'

test('reports a full disk as the cause of the failure', async () => {
  const received = receiveSnapshot(
    async ({ onMessage, onEnd }) => {
      onMessage({ blob: new Uint8Array(512), remaining_bytes: 0n, version: '3.7.0' })
      try {
        onMessage({ blob: new Uint8Array(32), remaining_bytes: 0n, version: '3.7.0' })
      } catch (error) {
        onEnd(error as Error)
      }
      return { close() {} }
    },
    ({ length }) => {
      if (length === 32) throw new Error('no space left')
    },
  )
  await expect(received).rejects.toThrow('no space left')
})
