// Replays every request in recorded.ts against a running etcd 3.7.3 (ETCD=http://host:port, one
// member with disposable data), and against Quorate if QUORATE=http://host:port is set. Prints the
// differences and fails if there are any.
import { request } from 'node:http'
import { BODIES, decodeBody, ROUTES } from './recorded.ts'

interface HttpResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  readonly text: string
}

/** Sends a request with node:http, because fetch would normalize the path. */
function send(
  base: string,
  method: string,
  path: string,
  body: Uint8Array | null,
): Promise<HttpResponse> {
  const { hostname, port } = new URL(base)
  const headers = body === null ? {} : { 'content-length': body.length }
  return new Promise((resolve, reject) => {
    const call = request({ hostname, port, method, path, headers }, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.on('end', () => {
        // protojson emits either a regular or a non-breaking space, depending on the binary.
        const text = Buffer.concat(chunks).toString('utf8').replaceAll('\u00a0', ' ')
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text })
      })
    })
    call.on('error', reject)
    call.end(body ?? undefined)
  })
}

function parse(text: string): { code?: number; message?: string } {
  try {
    return JSON.parse(text)
  } catch {
    return {}
  }
}

/** Sorts the lines of a health report, because etcd lists the checks in random order. */
function sorted(text: string): string {
  return text.startsWith('[') ? text.trimEnd().split('\n').sort().join('\n') : text
}

let passed = 0
let failed = 0
function compare(label: string, got: unknown, want: unknown): void {
  if (JSON.stringify(got) === JSON.stringify(want)) passed++
  else {
    failed++
    console.log(`${label}\n  recorded ${JSON.stringify(want)}\n  received ${JSON.stringify(got)}`)
  }
}

async function run(base: string): Promise<void> {
  for (const [path, body, ...want] of BODIES) {
    const { status, text } = await send(base, 'POST', path, decodeBody(body))
    const { code = 0, message = '' } = status === 200 ? {} : parse(text)
    compare(`${base} POST ${path} ${body.slice(0, 200)}`, [status, code, message], want)
  }
  for (const [method, path, status, text, type, allow, location] of ROUTES) {
    const response = await send(base, method, path, null)
    const got = [response.status, response.headers.allow ?? '', response.headers.location ?? '']
    const want = [status, allow, location]
    if (status !== 307 && status !== 400) {
      const json = type === 'application/json' && status !== 200
      got.push(
        response.headers['content-type'] ?? '',
        json ? (parse(response.text).message ?? '') : sorted(response.text),
      )
      want.push(type, json ? (parse(text).message ?? '') : sorted(text))
    }
    compare(`${base} ${method} ${path}`, got, want)
  }
}

const targets = [process.env.ETCD, process.env.QUORATE].filter(
  (url) => url !== undefined && url !== '',
) as string[]
if (targets.length === 0) console.log('not run: set ETCD=http://host:port to a running etcd 3.7.3')
for (const url of targets) await run(url)
console.log(`${passed} passed, ${failed} failed`)
process.exit(failed === 0 ? 0 : 1)
