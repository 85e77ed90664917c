/** Transactions that a server without increments must reject as a whole. */
import { Client } from '../../packages/grpc/test/client.ts'
import { requestFromJSON } from '../../src/proto/json/protojson.ts'
import { b64 } from './encoding.ts'

/** etcd's error for an operation that it does not know. */
export const UNKNOWN_OPERATION = { code: 3, message: 'etcdserver: key not found' }
/** The range that the transactions write to. */
export const COUNTED_RANGE = { key: b64('counted/'), range_end: b64('counted0') }

const put = { request_put: { key: b64('counted/put'), value: b64('written') } }
const increment = { quorate_increment: { key: b64('counted/sum'), by: '5', ttl: '3600' } }

/** In the last one, the increment is in the branch that does not run. */
export const INCREMENT_TXNS = [
  { success: [put, increment] },
  { success: [put, { request_txn: { success: [increment] } }] },
  { success: [put], failure: [increment] },
]

/** Each transport sends a transaction, and returns its status. */
export const TXN_TRANSPORTS = {
  async json(url: string, txn: object) {
    const response = await fetch(`${url}/v3/kv/txn`, { method: 'POST', body: JSON.stringify(txn) })
    const { code = 0, message = '' } = (await response.json()) as Partial<typeof UNKNOWN_OPERATION>
    return { code, message }
  },
  async grpc(url: string, txn: object) {
    const client = new Client(url)
    const request = requestFromJSON('TxnRequest', Buffer.from(JSON.stringify(txn)))
    const { code, text } = await client.call('/etcdserverpb.KV/Txn', request)
    client.close()
    return { code, message: text }
  },
}
