/** Replaces the deployment's root password in the Worker's secret and in every cluster. */
import { setTimeout as sleep } from 'node:timers/promises'
import { QuorateError } from '@quorate/client'
import type { Cluster } from '@quorate/client/internal'
import { UserChangePassword } from '@quorate/client/rpc'
import { ROOT_PASSWORD_REFERENCE } from '../../../../src/base/users.ts'
import { adminRequest } from '../admin-api.ts'
import { clientTo, endpointUrls } from '../connect.ts'
import { CommandError } from '../errors.ts'
import type { Globals } from '../globals.ts'
import { warn } from '../output/terminal.ts'
import { hasReason } from '../reason.ts'
import { setPassword, type Worker } from './worker.ts'

/** How long to wait for a new secret to take effect. */
const PROPAGATION_MS = 180_000
/** The pause after a rejected password, which keeps root below its limit on failed logins. */
const RETRY_MS = 1000

/** What became of root's password in a cluster: `rotated`, `own password`, or an error. */
export type Outcomes = ReadonlyMap<string, string>

/** Returns the names of the clusters. `admin` has root's credentials. */
export async function clusterNames(admin: Globals): Promise<readonly string[]> {
  const options = { method: 'GET', timeout: admin.commandTimeout } as const
  const { clusters } = await adminRequest<{ clusters: Cluster[] }>(admin, '/clusters', options)
  return clusters.filter(({ state }) => state === 'ready').map(({ name }) => name)
}

/**
 * Rotates the password. The order matters: the clusters reject the old password and its tokens
 * before the new secret restarts the members, so a watch that the restart ends cannot be reopened.
 * Afterwards the clusters follow the secret again, so that they store no hash of it.
 */
export async function rotate(
  worker: Worker,
  admin: Globals,
  names: readonly string[],
  password: string,
): Promise<Outcomes> {
  const before = await changeEach(admin, names, { password })
  await setPassword(worker, password)
  const renewed = { ...admin, password }
  const reference = { hashedPassword: btoa(ROOT_PASSWORD_REFERENCE) }
  const after = await changeEach(renewed, await namesOnceAccepted(renewed), reference)
  // A cluster that missed the first change may still have a hash of the old password.
  for (const [name, outcome] of before)
    if (after.get(name) === 'own password' && outcome !== 'own password')
      after.set(name, outcome === 'rotated' ? 'its password was changed meanwhile' : outcome)
  return after
}

async function namesOnceAccepted(admin: Globals): Promise<readonly string[]> {
  warn('Waiting for the new password to take effect.\n')
  const end = performance.now() + PROPAGATION_MS
  for (;;) {
    try {
      return await clusterNames(admin)
    } catch (error) {
      if (!(error instanceof CommandError) || performance.now() > end) throw error
      await sleep(RETRY_MS)
    }
  }
}

/** Changes root's password, which also ends root's tokens, wherever `admin` can log in. */
async function changeEach(
  admin: Globals,
  names: readonly string[],
  change: { readonly password: string } | { readonly hashedPassword: string },
): Promise<Map<string, string>> {
  const outcomes = new Map<string, string>()
  for (const clusterName of names) {
    try {
      const client = await clientTo(endpointUrls(admin), { ...admin, clusterName })
      await client.call(UserChangePassword, { name: 'root', ...change })
      outcomes.set(clusterName, 'rotated')
    } catch (error) {
      if (!(error instanceof QuorateError || error instanceof CommandError)) throw error
      outcomes.set(clusterName, hasReason(error, 'authFailed') ? 'own password' : error.message)
      await sleep(RETRY_MS)
    }
  }
  return outcomes
}
