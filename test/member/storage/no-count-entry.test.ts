import { expect, test } from 'vitest'
import { encode } from '../../../src/etcd/codec.ts'
import { decodeTxn } from '../../../src/etcd/convert.ts'
import { encodeEntry } from '../../../src/member/storage/log-entry.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { logIndex } from '../../../src/types.ts'
import { NO_COUNT_FORMAT } from '../../../src/version.ts'
import { requestIdOf } from '../../mvcc/test-db.ts'

function bodyOf(quorateNoCount: boolean): Uint8Array {
  const key = Uint8Array.of(1)
  return encode('TxnRequest', {
    compare: [{ key, version: 1 }],
    success: [{ requestPut: { key } }],
    failure: [{ requestTxn: { success: [{ requestRange: { key, quorateNoCount } }] } }],
    quorateMessage: 'why',
  })
}

test.each([
  [NO_COUNT_FORMAT - 1, false],
  [NO_COUNT_FORMAT, true],
])('whether an entry of format %i has quorate_no_count: %s', (format, isKept) => {
  const { Method, LogEntry } = quorate.member
  const body = bodyOf(true)
  const write = { id: requestIdOf(1), method: Method.TXN, body, principal: null }
  const attempts = { retry: false, since: logIndex(0) }
  const entry = encodeEntry({ ...write, request: decodeTxn(body) }, attempts, format)
  expect([...(LogEntry.decode(entry).txn ?? [])]).toEqual([...bodyOf(isKept)])
})
