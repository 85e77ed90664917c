/** The increments of the upgrade test. */
import assert from 'node:assert/strict'
import { Errors } from '../../src/errors/index.ts'
import { INCREMENT_FORMAT } from '../../src/version.ts'
import type { Json } from '../chaos/api.ts'
import {
  COUNTED_RANGE,
  INCREMENT_TXNS,
  TXN_TRANSPORTS,
  UNKNOWN_OPERATION,
} from '../harness/increments.ts'
import { call, eventually, idempotencyKey } from './api.ts'
import { MEMBERS, type MixedDeployment } from './deployment.ts'

const RETRY = idempotencyKey()

/**
 * Checks that every member of the cluster at `url` rejects increments in an older format, and that
 * they count once in a format that has them.
 */
export async function checkIncrements(
  deployment: MixedDeployment,
  url: string,
  format: number,
): Promise<void> {
  const members = MEMBERS.map((name) => `${url}/members/${name}`)
  if (format >= INCREMENT_FORMAT) {
    // All but the first attempt of each transaction are retries, also in later phases.
    for (const txn of INCREMENT_TXNS)
      for (const member of members) await call(member, '/v3/kv/txn', txn, RETRY)
    assert.deepEqual(await readValues(url), ['written', '10'])
    return
  }
  const isEdgeOld = deployment.builds[deployment.layout.edge].format < INCREMENT_FORMAT
  const { code, message } = isEdgeOld ? UNKNOWN_OPERATION : Errors.upgradeNotFinalized()
  const { json, grpc } = TXN_TRANSPORTS
  // An attempt can time out during an election. If one is applied, the reads below show it.
  const check = (send: typeof json, to: string, txn: object) =>
    eventually(async () => assert.deepEqual(await send(to, txn), { code, message }))
  await Promise.all(
    INCREMENT_TXNS.flatMap((txn) => [
      check(grpc, deployment.url, txn),
      ...members.map((member) => check(json, member, txn)),
    ]),
  )
  for (const cluster of [url, deployment.url]) assert.deepEqual(await readValues(cluster), [])
}

async function readValues(url: string): Promise<string[]> {
  const { kvs = [] } = await call<{ kvs?: Json[] }>(url, '/v3/kv/range', COUNTED_RANGE)
  return kvs.map(({ value }) => atob(String(value)))
}
