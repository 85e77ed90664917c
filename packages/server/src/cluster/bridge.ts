/**
 * Makes a local cluster reachable by a service binding. The format and location of Wrangler's dev
 * registry are private and vary between versions, so the app's own Wrangler runs a small Worker
 * under the service's name. That Worker forwards each call to binding-port.worker.ts.
 */
import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { type AddressInfo, connect, createServer } from 'node:net'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream'
import { portSocket } from '../runtime/config.ts'
import { acquireLock, makeDir, PRIVATE_FILE_MODE, writeRunFile } from '../runtime/data-dir.ts'
import { checkWrangler } from '../runtime/toolchain.ts'
import { OptionError } from './options.ts'
import { HOST } from './ports.ts'

const WORKER = `import { WorkerEntrypoint } from 'cloudflare:workers'

function forward({ env, ctx }, path, call, init) {
  const query = new URLSearchParams({ call: JSON.stringify({ ...call, props: ctx.props ?? {} }) })
  const headers = { ...init?.headers, authorization: env.KEY }
  return fetch(env.URL + path + '?' + query, { ...init, headers })
}

export class QuorateBinding extends WorkerEntrypoint {
  async call(method, body, { requestId = [], ageMs = 0, minRevision = 0n } = {}) {
    const call = { method, requestId: [...requestId], ageMs, minRevision: String(minRevision) }
    const response = await forward(this, '/call', call, { method: 'POST', body })
    if (response.status === 400) return response.json()
    if (!response.ok) throw new Error('the local cluster returned HTTP ' + response.status)
    if (!response.headers.has('content-length')) return response
    return new Uint8Array(await response.arrayBuffer())
  }
  async scope() {
    return (await forward(this, '/scope')).json()
  }
  fetch({ url, method, headers, body }) {
    // Older versions of Wrangler serve each entrypoint on a port, which a web page can call.
    const origin = headers.get('origin') ?? 'http://localhost'
    const isLocal = /^https?:..(localhost|127[.]0[.]0[.]1|.::1.)(:[0-9]+)?$/.test(origin)
    const message = 'quorate: a remote web page cannot access a local cluster. Remove the Origin header'
    if (!isLocal) return Response.json({ error: message, code: 7, message }, { status: 403 })
    // Other headers could affect this hop, which carries the key.
    const isForwarded = ([name]) => /^(upgrade$|sec-websocket-protocol$|traceparent$|grpc-|quorate-)/.test(name)
    const forwarded = Object.fromEntries([...headers].filter(isForwarded))
    return forward(this, '/fetch', { url }, { method, headers: forwarded, body, redirect: 'manual' })
  }
}

export default { fetch: () => new Response(null, { status: 403 }) }
`

/**
 * Runs Wrangler without the listeners that accept any web page: workerd's inspector, which can run
 * code in the Worker, and the proxy in front of the Worker. No flag turns them off. The API that
 * can, `unstable_startWorker`, does not know the location of the dev registry.
 */
const LAUNCHER = `const [main, config] = process.argv.slice(2)
const { unstable_dev, unstable_DevEnv } = require(main)
const fs = require('node:fs')
const path = require('node:path')
// This also happens if the cluster is ended with SIGKILL. Wrangler's exit hooks remove its entry,
// but can leave workerd running, so end the whole process group.
process.on('disconnect', () => {
  try {
    process.emit('exit', 0)
  } finally {
    process.kill(-process.pid, 'SIGKILL')
  }
})

function fail(error) {
  console.error(error)
  process.exit(1)
}
const UNSUPPORTED = 'cannot turn off the inspector of this Wrangler. Update Wrangler and Quorate, or pass --no-service.'

// Wrangler and getPlatformProxy use one dev registry, and Cloudflare's Vite plugin uses another.
// An app may use either, so link the entry into the second.
function share({ name, dev }) {
  const miniflare = require('node:module').createRequire(main)('miniflare')
  const other = miniflare.getDefaultDevRegistryPath?.() ?? dev.registry
  const [entry, link] = [dev.registry, other].map((dir) => path.resolve(dir, name))
  fs.mkdirSync(other, { recursive: true })
  if (fs.realpathSync(other) === fs.realpathSync(dev.registry)) return
  const remove = () => fs.rmSync(link, { force: true })
  const create = () => fs.symlink(entry, link, () => {})
  remove()
  fs.symlinkSync(entry, link)
  process.on('exit', remove)
  // Readers delete an entry that looks stale, for example after the machine has slept.
  setInterval(create, 2000)
}

// Wrangler would wait 90 seconds for the entry of a killed cluster to expire. This cluster has
// reserved the name, so the entry does not belong to another running one.
let isCleared = false
function clearEntry({ name, dev }) {
  const entry = path.resolve(dev.registry, name)
  if (!isCleared && fs.existsSync(entry)) {
    fs.rmSync(entry, { force: true })
    process.send({ hasReplaced: true })
  }
  isCleared = true
}

const devEnv = new unstable_DevEnv()
const controller = Object.getPrototypeOf(devEnv.config)
const { set } = controller
controller.set = function (input, ...rest) {
  return set.call(this, { ...input, dev: { ...input.dev, inspector: false } }, ...rest)
}
Object.assign(Object.getPrototypeOf(devEnv.proxy), {
  onConfigUpdate: ({ config }) => clearEntry(config),
  onBundleStart() {},
  onReloadStart() {},
  onReloadComplete({ config, proxyData }) {
    if (config.dev.inspector !== false || proxyData.userWorkerInspectorUrl) fail(UNSUPPORTED)
    share(config)
    process.send('ready')
  },
})
const experimental = { disableExperimentalWarning: true, disableDevRegistry: false }
// This resolves only if the proxy has started.
unstable_dev(undefined, { config, logLevel: 'error', experimental }).then(() => fail(UNSUPPORTED), fail)
`
const MAX_OUTPUT_CHARS = 4000
const CLAIM_TIMEOUT_MS = 60_000

/** Returns the main module of the Wrangler that is installed for the project in `dir`. */
export function findWrangler(dir: string): string {
  checkWrangler(dir)
  try {
    return createRequire(join(dir, 'package.json')).resolve('wrangler')
  } catch {
    throw new OptionError(
      'a service binding requires Wrangler. Run "npm install --save-dev wrangler", or pass --no-service.',
    )
  }
}

/** The cluster that has reserved a service's name. It has no `url` while it starts or stops. */
export interface Owner {
  readonly dataDir: string
  readonly url?: string | undefined
}

/** If the name was free, functions to publish a URL and to free the name. Otherwise, its owner. */
type Claim =
  | { readonly announce: (url?: string) => void; readonly release: () => void }
  | { readonly owner: Owner }

/**
 * Reserves the service's name until this process exits. With two clusters of one name, Wrangler
 * would silently connect every app to only one. Waits for another cluster that starts or stops.
 */
export async function claimService(service: string, dataDir: string): Promise<Claim> {
  const { XDG_CONFIG_HOME, CLOUDFLARE_DEV_REGISTRY_PATH, WRANGLER_REGISTRY_PATH } = process.env
  // Each dev registry has its own names.
  const scope = JSON.stringify([service, CLOUDFLARE_DEV_REGISTRY_PATH, WRANGLER_REGISTRY_PATH])
  const dir = makeDir(XDG_CONFIG_HOME || join(homedir(), '.config'), 'quorate/services')
  const file = join(dir, createHash('sha256').update(scope).digest('hex'))
  const lock = openSync(file, 'a+', PRIVATE_FILE_MODE)
  const deadline = performance.now() + CLAIM_TIMEOUT_MS
  while (!(await acquireLock(lock))) {
    const [dataDir = '', url] = readFileSync(file, 'utf8').split('\0')
    if (url || performance.now() > deadline) return { owner: { dataDir, url } }
  }
  const announce = (url = '') => writeFileSync(file, `${dataDir}\0${url}`)
  announce()
  return { announce, release: () => closeSync(lock) }
}

/**
 * Starts the bridge, which runs until this process exits. Resolves to whether it is ready, and
 * prints Wrangler's output if it exits.
 */
export async function startBridge(
  wrangler: string,
  service: string,
  dataDir: string,
  key: string,
): Promise<boolean> {
  const run = dirname(writeRunFile(dataDir, 'bridge.js', WORKER))
  // A Worker cannot connect to a Unix socket. The socket's path is relative because of its limit.
  process.chdir(run)
  const relay = createServer({ noDelay: true }, (socket) =>
    pipeline(socket, connect(portSocket('binding')), socket, () => {}),
  )
  await once(relay.listen(0, HOST).unref(), 'listening')
  const config = {
    name: service,
    main: 'bridge.js',
    compatibility_date: '2025-09-01',
    send_metrics: false,
    vars: { URL: `http://${HOST}:${(relay.address() as AddressInfo).port}`, KEY: key },
  }
  const file = writeRunFile(dataDir, 'bridge.json', JSON.stringify(config))
  const launcher = writeRunFile(dataDir, 'bridge.cjs', LAUNCHER)
  const child = spawn(process.execPath, [launcher, wrangler, file], {
    detached: true,
    // The app's Wrangler environment would add a suffix to the service's name.
    env: { ...process.env, CLOUDFLARE_ENV: undefined, X_LOCAL_EXPLORER: 'false' },
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  })
  let output = ''
  child.stderr?.on('data', (text) => (output = `${output}${text}`.slice(-MAX_OUTPUT_CHARS)))
  return new Promise((resolve) => {
    child.on('message', (message) => {
      if (message === 'ready') resolve(true)
      if (Object(message).hasReplaced)
        process.stderr.write(
          `quorate: "${service}" was registered by a killed cluster or by "wrangler dev". Apps now use this cluster.\n`,
        )
    })
    child.once('close', () => {
      process.stderr.write(`${output}quorate: Wrangler exited, so "${service}" is unreachable\n`)
      resolve(false)
    })
  })
}
