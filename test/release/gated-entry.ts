/** The upgrade test's check of the entry that new-build.ts adds. */
import assert from 'node:assert/strict'
import type { Json } from '../chaos/api.ts'
import { b64 } from '../harness/encoding.ts'
import { call, eventually } from './api.ts'
import { MEMBERS } from './deployment.ts'
import { GATED_KEY, GATED_VALUE } from './new-build.ts'

const key = b64(GATED_KEY)

/** Checks that each member applies it only after finalization. `url` must lead to a new edge. */
export async function checkGatedEntry(url: string, isFinalized: boolean): Promise<void> {
  const expected = isFinalized
    ? { reason: null, values: [b64(GATED_VALUE)] }
    : { reason: 'upgradeNotFinalized', values: [] }
  for (const name of MEMBERS) {
    const member = `${url}/members/${name}`
    const reason = await eventually(() => put(member))
    const { kvs = [] } = await call<{ kvs?: Json[] }>(member, '/v3/kv/range', { key })
    assert.deepEqual({ name, reason, values: kvs.map(({ value }) => value) }, { name, ...expected })
  }
}

/** Returns the reason of the error, if any. Throws if it is transient, as during an election. */
async function put(url: string): Promise<string | null> {
  const response = await fetch(`${url}/v3/kv/put`, {
    method: 'POST',
    body: JSON.stringify({ key }),
  })
  assert(response.status < 500, await response.text())
  return response.headers.get('quorate-reason')
}
