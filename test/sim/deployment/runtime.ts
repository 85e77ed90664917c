/**
 * The JavaScript runtime of a simulated isolate, for the simulator and the benchmarks. Each isolate
 * evaluates its script separately, so isolates share no state.
 */
import '../../harness/digest.ts'
import { fileURLToPath } from 'node:url'
import { type BuildOptions, type BuildResult, buildSync } from 'esbuild'
import { EPOCH } from '../../harness/node.ts'
import type { Prng } from '../../harness/prng.ts'

/** The globals that differ between isolates, with their defaults. */
const HOST_GLOBALS = {
  AbortSignal,
  Response,
  console: new Proxy({}, { get: () => () => {} }),
  navigator: { userAgent: 'Cloudflare-Workers' },
  caches: undefined,
  fetch: undefined,
  FixedLengthStream: undefined,
  WebSocketPair: undefined,
}

/** What an isolate gets from the place where it runs. */
export interface Host {
  /** Returns the isolate's Unix time, in whole milliseconds. */
  now(): number
  /** Starts a timer, and returns a function that cancels it. */
  after(ms: number, fn: () => void): () => void
  readonly prng: Prng
  /** The source of `Math.random`, if it is not `prng`. */
  readonly jitter?: Prng
  readonly subtle: object
  readonly globals: { readonly [name in keyof typeof HOST_GLOBALS]?: unknown }
}

/** Evaluates a script in a new isolate, and returns its exports. */
type Script = <Exports>(host: Host) => Exports

/** The export conditions with which Wrangler bundles a Worker. */
export const WORKER_CONDITIONS = ['workerd', 'worker', 'browser']

/** Returns the options that bundle a script. Its imports are relative to the repository. */
export function buildOptions(contents: string, conditions: readonly string[]): BuildOptions {
  return {
    stdin: { contents, resolveDir: fileURLToPath(new URL('../../..', import.meta.url)) },
    bundle: true,
    write: false,
    format: 'cjs',
    platform: 'browser',
    mainFields: ['module', 'main'],
    conditions: ['@quorate/source', ...conditions],
    target: 'es2024',
    external: ['cloudflare:*', 'node:*'],
    define: { 'process.env.NODE_ENV': '"production"' },
    logLevel: 'error',
  }
}

/** Returns the script for a file of the repository, which is bundled on first use. */
export function scriptAt(path: string, conditions: readonly string[]): Script {
  return scriptOf(() =>
    buildSync(buildOptions(`module.exports = require('./${path}')`, conditions)),
  )
}

/** V8 compiles scripts with different names separately, even if their code is the same. */
export function scriptOf(bundle: () => BuildResult, name = ''): Script {
  let evaluate: ((scope: object) => void) | undefined
  return <Exports>(host: Host) => {
    const module = { exports: {} as Exports }
    const globals = { ...HOST_GLOBALS, ...clocks(host), ...randomness(host), ...host.globals }
    // The script must not find Node's own APIs.
    const self = Object.create(globalThis, { Buffer: {}, process: {}, WebSocket: {} })
    Object.defineProperties(self, Object.getOwnPropertyDescriptors(globals))
    const scope = { ...globals, module, require: () => CLOUDFLARE_WORKERS, globalThis: self }
    evaluate ??= new Function(
      `{ ${Object.keys(scope)} }`,
      `(() => {${bundle().outputFiles?.[0]?.text}})() // ${name}`,
    ) as () => void
    evaluate(scope)
    return module.exports
  }
}

/** The base class of Durable Objects and entrypoints. */
class Entrypoint {
  readonly ctx: object
  readonly env: object

  constructor(ctx: object, env: object) {
    this.ctx = ctx
    this.env = env
  }
}

/** If the promise rejects, the platform only logs the error. */
export function waitUntil(work: Promise<unknown>): void {
  work.catch(() => {})
}

const CLOUDFLARE_WORKERS = { DurableObject: Entrypoint, WorkerEntrypoint: Entrypoint, waitUntil }

function clocks({ now, after }: Host): object {
  const clear = (timer?: { cancel(): void } | null) => timer?.cancel()
  return {
    setTimeout: (fn: (...args: unknown[]) => void, ms = 0, ...args: unknown[]) => ({
      cancel: after(ms, () => fn(...args)),
    }),
    setInterval(fn: () => void, ms = 0) {
      const run = (): void => {
        timer.cancel = after(ms, run)
        fn()
      }
      const timer = { cancel: after(ms, run) }
      return timer
    },
    clearTimeout: clear,
    clearInterval: clear,
    performance: { now: () => now() - EPOCH },
    Date: class extends Date {
      static override now = now
      constructor(at = now()) {
        super(at)
      }
    },
  }
}

function randomness({ prng, jitter = prng, subtle }: Host): object {
  const getRandomValues = (array: ArrayBufferView): ArrayBufferView => {
    new Uint8Array(array.buffer, array.byteOffset).set(prng.bytes(array.byteLength))
    return array
  }
  return {
    Math: Object.create(Math, { random: { value: () => jitter.float() } }),
    crypto: { subtle, getRandomValues, DigestStream: Reflect.get(crypto, 'DigestStream') },
  }
}

/** Returns the `caches` of a data center that holds `entries`, by URL. */
export function cachesOf(
  entries: Map<string, string>,
  delay: (operation: 'match' | 'put') => Promise<void>,
): object {
  const match = async (url: string) => {
    await delay('match')
    const text = entries.get(url)
    // A real `Response` would take most of a fleet's CPU time.
    return text && { ok: true, text: async () => text, json: async () => JSON.parse(text) }
  }
  const put = async (url: string, response: Response) => {
    const text = await response.text()
    await delay('put')
    entries.set(url, text)
  }
  return { default: { match, put } }
}
