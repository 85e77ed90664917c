/** The fixed leases of the upgrade test. */
import assert from 'node:assert/strict'
import { FIXED_LEASE_FORMAT } from '../../src/version.ts'
import { call, eventually, idempotencyKey } from './api.ts'

const TTL = '3600'
const GRANT = { TTL, quorate_fixed: true }
const RETRY = idempotencyKey()
let retriedId: unknown

/** Checks that a lease is fixed only in a format that has them, and that a retry applies once. */
export async function checkFixedLeases(url: string, format: number): Promise<void> {
  const isExtended = async (ID: unknown): Promise<boolean> => {
    const { result } = await call<{ result: { TTL: string } }>(url, '/v3/lease/keepalive', { ID })
    assert(Number(result.TTL) > 0)
    return result.TTL === TTL
  }
  // The first attempt reached the old release. Every later phase repeats it.
  const retried = await call(url, '/v3/lease/grant', GRANT, RETRY)
  retriedId ??= retried.ID
  assert.equal(retried.ID, retriedId)
  // A member drops the mark until it has applied the new format.
  await eventually(async () => {
    const { ID } = await call(url, '/v3/lease/grant', GRANT)
    assert.equal(await isExtended(ID), format < FIXED_LEASE_FORMAT)
  })
}
