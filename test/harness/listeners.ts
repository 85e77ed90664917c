/** Finds the TCP listeners of a process tree, and calls them as a foreign web page would. */
import { globSync, readFileSync, readlinkSync } from 'node:fs'
import { request } from 'node:http'

/** Returns an empty string if the process has exited, or has closed the file. */
function attempt(read: () => string): string {
  try {
    return read()
  } catch {
    return ''
  }
}

function processTree(pid: number): number[] {
  const parents = globSync('/proc/[0-9]*/stat').map((file) => {
    const [, child, parent] =
      /^(\d+) .*\) . (\d+)/s.exec(attempt(() => readFileSync(file, 'utf8'))) ?? []
    return [Number(child), Number(parent)] as const
  })
  const tree = [pid]
  for (const known of tree)
    for (const [child, parent] of parents) if (parent === known) tree.push(child)
  return tree
}

/** Returns the ports on which `pid` and its descendants listen. */
export function listeningPorts(pid: number): number[] {
  const files = processTree(pid)
    .flatMap((member) => globSync(`/proc/${member}/fd/*`))
    .map((file) => attempt(() => readlinkSync(file)))
  return ['tcp', 'tcp6']
    .flatMap((table) => attempt(() => readFileSync(`/proc/net/${table}`, 'utf8')).split('\n'))
    .map((line) => line.trim().split(/\s+/))
    .filter((columns) => columns[3] === '0A' && files.includes(`socket:[${columns[9]}]`))
    .map(([, address = '']) => Number.parseInt(address.split(':')[1] ?? '', 16))
}

const UPGRADE = {
  connection: 'Upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
}
/** Paths of Quorate, of an inspector, and of Wrangler and Miniflare. */
const REQUESTS: readonly (readonly [method: string, path: string, headers?: object])[] = [
  ['GET', '/'],
  ['GET', '/version'],
  ['GET', '/metrics'],
  ['POST', '/v3/kv/range'],
  ['GET', '/json'],
  ['GET', '/core/dev-registry'],
  ['GET', '/cdn-cgi/local/explorer/api/local/workers'],
  ['GET', '/', UPGRADE],
  ['GET', '/v3/watch', UPGRADE],
  [
    'GET',
    '/cdn-cgi/live-reload',
    { ...UPGRADE, 'sec-websocket-protocol': 'WRANGLER_PROXYWORKER_LIVE_RELOAD_PROTOCOL' },
  ],
]

/** Resolves to the status, or to undefined if the listener closes the connection. */
function statusOf(port: number, method: string, path: string, headers: object) {
  return new Promise<number | undefined>((resolve) => {
    const call = request({
      host: '127.0.0.1',
      port,
      method,
      path,
      headers: { ...headers },
      agent: false,
    })
    const onResponse = ({ statusCode }: { statusCode?: number | undefined }) => {
      resolve(statusCode)
      call.socket?.destroy()
    }
    call.on('response', onResponse).on('upgrade', onResponse)
    call.on('error', () => resolve(undefined)).end()
  })
}

/** Describes each request of a foreign page to which one of `ports` responds with anything but 403. */
export async function unguardedRequests(ports: readonly number[]): Promise<string[]> {
  const unguarded: string[] = []
  for (const port of ports) {
    // After DNS rebinding, a page is of the same origin, so its GET requests have no Origin.
    const pages = [{ origin: 'http://evil.test' }, { host: `evil.test:${port}` }]
    const probes = pages.flatMap((page) =>
      REQUESTS.map(async ([method, path, headers]) => {
        const status = await statusOf(port, method, path, { ...page, ...headers })
        if (status !== undefined && status !== 403)
          unguarded.push(`${port}: ${status} for ${method} ${path} with ${Object.keys(page)}`)
      }),
    )
    await Promise.all(probes)
  }
  return unguarded
}
