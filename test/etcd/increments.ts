/**
 * Usage: node test/etcd/increments.ts ETCD_URL
 *
 * Checks that a new etcd rejects a transaction with an increment, and applies no part of it. The
 * last line of output is "N passed, N failed".
 */
import assert from 'node:assert/strict'
import {
  COUNTED_RANGE,
  INCREMENT_TXNS,
  TXN_TRANSPORTS,
  UNKNOWN_OPERATION,
} from '../harness/increments.ts'
import { callApi } from './compare.ts'

const [url = ''] = process.argv.slice(2)
let passed = 0
for (const send of Object.values(TXN_TRANSPORTS))
  for (const txn of INCREMENT_TXNS) {
    assert.deepEqual(await send(url, txn), UNKNOWN_OPERATION)
    assert.deepEqual(await callApi(url, '/v3/kv/range', COUNTED_RANGE), {
      header: { revision: '1' },
    })
    passed++
  }
console.log(`${passed} passed, 0 failed`)
