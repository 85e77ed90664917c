/** The `Quorate-Hint` header explains mistakes in a request's JSON. */
import { expect, test } from 'vitest'
import { Deployment } from '../deployment.ts'

const EXAMPLE = 'For example, foo is "Zm9v"'
const plain = (name: string) =>
  `"${name}" looks like plain text, but was decoded as base64. ${EXAMPLE}`
const unknown = (name: string, valid: string) =>
  `ignored the unknown field "${name}". Valid fields: ${valid}`

test.each([
  ['kv/put', { key: 'Zm9v', value: '' }, 200, null],
  ['kv/range', { key: 'AA==', rangeEnd: '/w==' }, 200, null],
  // This has no capitals, but it is the base64 of "on" and a tilde.
  ['kv/range', { key: 'b25-' }, 200, null],
  ['kv/put', { x: 1, key: 'hello' }, 400, `"key" must be base64-encoded. ${EXAMPLE}`],
  ['watch', { create_request: { key: 'hello' } }, 400, `"key" must be base64-encoded. ${EXAMPLE}`],
  ['kv/put', { key: 'name' }, 200, plain('key')],
  ['kv/range', { key: 'flags/beta' }, 200, plain('key')],
  ['kv/txn', { success: [{ request_put: { key: 'Zm9v', value: 'on' } }] }, 200, plain('value')],
  ['lease/grant', { ttl: 60 }, 200, unknown('ttl', 'TTL, ID, quorate_fixed')],
  ['lease/keepalive', { id: 1 }, 200, unknown('id', 'ID')],
  [
    'lease/grant',
    { [`\n€${'x'.repeat(999)}`]: 1 },
    200,
    unknown(`\\n?${'x'.repeat(59)}`, 'TTL, ID, quorate_fixed'),
  ],
  [
    'kv/range',
    { key: 'Zm9v', sort_order: 'desc' },
    200,
    'ignored the unknown value of "sort_order". Valid values: NONE, ASCEND, DESCEND',
  ],
])('case %$: %s', async (path, body, status, hint) => {
  const init = { method: 'POST', body: JSON.stringify(body) }
  const response = await Deployment.single().fetch(`/v3/${path}`, init)
  await response.text()
  expect([response.status, response.headers.get('quorate-hint')]).toEqual([status, hint])
})
