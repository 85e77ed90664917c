/** The admin API sends the reasons that the CLI and the dashboard act on. */
import { expect, test } from 'vitest'
import { useCheapHashing } from '../../harness/hashing.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, REMOTE_ORIGIN, uniqueName } from '../deployment.ts'

useCheapHashing()
useJumpingClock()

async function reasonOf(response: Promise<Response>): Promise<string | null> {
  return (await response).headers.get('quorate-reason')
}

test('clusterExists', async () => {
  const d = new Deployment()
  const path = `/clusters/${uniqueName()}`
  expect(await reasonOf(d.post(path))).toBeNull()
  expect(await reasonOf(d.post(path))).toBe('clusterExists')
})

test('clusterNotCreated', async () => {
  const d = new Deployment({ QUORATE_OPEN: 'true', QUORATE_MEMBERS: 'y1,y2' }, REMOTE_ORIGIN)
  expect(await reasonOf(d.post(`/clusters/${uniqueName()}`))).toBe('clusterNotCreated')
})

test('noBackupBucket', async () => {
  const d = new Deployment()
  expect(await reasonOf(d.fetch('/clusters/default/backups'))).toBe('noBackupBucket')
})

test('ownerRequired', async () => {
  const d = new Deployment({ QUORATE_ROOT_PASSWORD: 'a long enough password' }, REMOTE_ORIGIN)
  expect(await reasonOf(d.fetch('/clusters'))).toBe('ownerRequired')
})
