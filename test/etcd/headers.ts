/**
 * Usage: node test/etcd/headers.ts ETCD_URL [QUORATE_URL] [--record]
 *
 * Checks how a new etcd and a new Quorate, with auth on, handle the headers in
 * test/worker/http/recorded-headers.ts. `--record` prints the rows with etcd's responses. The last
 * line of output is "N passed, N failed".
 *
 * workerd drops an empty Authorization header (docs/reference/etcd-differences.md), so
 * test/worker/http/headers.test.ts covers that case for Quorate.
 */
import { request } from 'node:http'
import { parseArgs } from 'node:util'
import { HEADERS, type HeaderCase } from '../worker/http/recorded-headers.ts'

const { values, positionals } = parseArgs({
  options: { record: { type: 'boolean' } },
  allowPositionals: true,
})

/** Sends a request with node:http, because fetch would normalize the headers. */
function post(
  base: string,
  path: string,
  headers: readonly (readonly [string, string])[],
  body: object,
): Promise<[number, string]> {
  const { hostname, port, host } = new URL(base)
  const text = JSON.stringify(body)
  const rawHeaders = [
    ...headers.flat(),
    'Host',
    host,
    'Content-Length',
    String(Buffer.byteLength(text)),
  ]
  return new Promise((resolve, reject) => {
    const call = request(
      { hostname, port, path, method: 'POST', headers: rawHeaders },
      (response) => {
        let received = ''
        response.setEncoding('utf8').on('data', (chunk: string) => (received += chunk))
        response.on('end', () => resolve([response.statusCode ?? 0, received]))
      },
    )
    call.on('error', reject)
    call.end(text)
  })
}

async function collectResponses(base: string): Promise<HeaderCase[]> {
  const call = async (path: string, body: object): Promise<string> =>
    (await post(base, `/v3/auth/${path}`, [], body))[1]
  await call('user/add', { name: 'root', password: 'p' })
  await call('role/add', { name: 'root' })
  await call('user/grant', { user: 'root', role: 'root' })
  await call('enable', {})
  const { token } = JSON.parse(await call('authenticate', { name: 'root', password: 'p' })) as {
    token: string
  }
  const rows: HeaderCase[] = []
  for (const [headers] of HEADERS) {
    const sent = headers.map(([name, value]) => [name, value.replace('$T', token)] as const)
    const [status, text] = await post(base, '/v3/kv/range', sent, { key: 'YQ==' })
    const { code = 0, message = '' } =
      status === 200 ? {} : (JSON.parse(text) as { code?: number; message?: string })
    rows.push([headers, status, code, message])
  }
  return rows
}

let [passed, failed] = [0, 0]
for (const [server, base] of positionals.entries()) {
  const got = await collectResponses(base)
  for (const [i, row] of got.entries()) {
    if (server > 0 && row[0].some(([name, value]) => name === 'Authorization' && value === ''))
      continue
    if (values.record) console.log(`  ${JSON.stringify(row)},`)
    else if (JSON.stringify(row) === JSON.stringify(HEADERS[i])) passed++
    else {
      failed++
      console.log(
        `${base}\n  recorded ${JSON.stringify(HEADERS[i])}\n  actual   ${JSON.stringify(row)}`,
      )
    }
  }
}
console.log(`${passed} passed, ${failed} failed`)
process.exitCode = failed === 0 && passed > 0 ? 0 : 1
