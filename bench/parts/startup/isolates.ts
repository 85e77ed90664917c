/** Starts several isolates of one Worker in workerd, and measures the CPU time of their starts. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { compatibility } from '../../../packages/server/src/runtime/bundle.ts'
import { encode } from '../../../src/etcd/codec.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { onExit, temporaryDir } from '../../../test/harness/cleanup.ts'
import { threadCpuMs } from '../../../test/harness/process-stats.ts'

const WORKERD: string = createRequire(import.meta.url)('workerd').default
/** The first isolate runs the members. Each of the others is an edge, as in a deployment. */
export const ISOLATES = 5
const PASSWORD = 'the password of the benchmark'
const VARIABLES = { QUORATE_ROOT_PASSWORD: PASSWORD, QUORATE_TRACE_URL: '' }

const KEY = new TextEncoder().encode('bench')
const REFRESH = encode('RangeRequest', { key: KEY, serializable: true, quorateCache: {} })
/** `GET /<n>` refreshes a cache over the binding to isolate n. A POST creates the cluster. */
const APP = `export default {
  async fetch(request, env) {
    if (request.method === 'POST') return env.HTTP?.fetch(request) ?? new Response()
    const binding = env['Q' + new URL(request.url).pathname.slice(1)]
    const response = await binding.call(${RPCS.Range.id}, new Uint8Array([${REFRESH}]))
    return response instanceof Uint8Array ? new Response() : Response.json(response, { status: 500 })
  },
}`

/** A Worker's modules by file name, with the main module first. */
export type Modules = ReadonlyMap<string, string>

/** The CPU time of one start, in milliseconds. */
export interface Start {
  /** Until workerd listens. It includes the process itself, the app and all isolates. */
  readonly processMs: number
  /** The call that starts the members. */
  readonly membersMs: number
  /** The first binding call of an edge isolate, when the members are running. */
  readonly callMs: number
}

/** Writes workerd's files, and creates the cluster. Without `modules`, only the app runs. */
export async function prepare(modules: Modules = new Map()): Promise<string> {
  const dir = temporaryDir('startup').path
  mkdirSync(join(dir, 'data'))
  for (const [name, contents] of modules) writeFileSync(join(dir, name), contents)
  writeFileSync(join(dir, 'app.js'), APP)
  writeFileSync(join(dir, 'config.capnp'), configOf([...modules.keys()]))
  // Parsing the configuration would otherwise count as part of each start.
  const compile = ['compile', '--config-only', 'config.capnp']
  writeFileSync(
    join(dir, 'config'),
    execFileSync(WORKERD, compile, { cwd: dir, maxBuffer: 2 ** 28 }),
  )
  const headers = { authorization: `Basic ${btoa(`root:${PASSWORD}`)}` }
  await withWorkerd(dir, (url) => send(`${url}/clusters/default`, { method: 'POST', headers }))
  return dir
}

/** Starts the isolates in a directory from `prepare`, and calls each of them. */
export function measureStart(dir: string): Promise<Start> {
  return withWorkerd(dir, async (url, cpuMs) => {
    const processMs = cpuMs()
    const refresh = async (isolate: number): Promise<number> => {
      const before = cpuMs()
      await send(`${url}/${isolate}`)
      return cpuMs() - before
    }
    const membersMs = await refresh(0)
    // The members' own first calls must not count for the edges.
    for (let i = 0; i < 3; i++) await refresh(0)
    let totalMs = 0
    for (let isolate = 1; isolate < ISOLATES; isolate++) totalMs += await refresh(isolate)
    return { processMs, membersMs, callMs: totalMs / (ISOLATES - 1) }
  })
}

/** Returns the CPU time until workerd listens, in milliseconds. */
export function measureProcess(dir: string): Promise<number> {
  return withWorkerd(dir, async (_, cpuMs) => cpuMs())
}

async function send(url: string, init?: RequestInit): Promise<void> {
  const response = await fetch(url, init)
  const body = await response.text()
  if (!response.ok) throw new Error(`${url}: ${response.status} ${body}`)
}

function configOf(files: readonly string[]): string {
  const quote = JSON.stringify
  const { date, flags } = compatibility()
  const worker = (name: string, files: readonly string[], bindings: string[], rest = '') => {
    const modules = files.map(
      (file) =>
        `(name = "${file}", ${file.endsWith('.js') ? 'esModule' : 'text'} = embed "${file}")`,
    )
    return `(name = "${name}", worker = (modules = [${modules}], bindings = [${bindings}],
      compatibilityDate = "${date}", compatibilityFlags = ${quote(flags)}, ${rest}))`
  }
  const names = Array.from({ length: files.length > 0 ? ISOLATES : 0 }, (_, i) => `Q${i}`)
  const bindings = [
    ...Object.entries(VARIABLES).map(([name, text]) => `(name = "${name}", text = "${text}")`),
    '(name = "MEMBERS", durableObjectNamespace = (className = "QuorateMember", serviceName = "Q0"))',
  ]
  const objects = `durableObjectStorage = (localDisk = "data"),
    durableObjectNamespaces = [(className = "QuorateMember", uniqueKey = "q", enableSql = true)]`
  const props = `props = (json = ${quote(quote({ user: 'root' }))})`
  const appBindings = names.flatMap((name, i) => [
    `(name = "${name}", service = (name = "${name}", entrypoint = "QuorateBinding", ${props}))`,
    ...(i === 0 ? [`(name = "HTTP", service = "${name}")`] : []),
  ])
  const services = [
    worker('app', ['app.js'], appBindings),
    ...names.map((name, i) => worker(name, files, bindings, i === 0 ? objects : '')),
    '(name = "data", disk = (path = "data", writable = true))',
    '(name = "internet", network = (allow = []))',
  ]
  return `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (services = [${services.join(',\n')}],
  sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "app")]);`
}

/** Starts workerd, calls `use` once it listens, and kills it. */
async function withWorkerd<T>(
  dir: string,
  use: (url: string, cpuMs: () => number) => Promise<T>,
): Promise<T> {
  const child = spawn(WORKERD, ['serve', '--control-fd=3', '--binary', 'config'], {
    cwd: dir,
    stdio: ['ignore', 'ignore', 'inherit', 'pipe'],
  })
  const exited = once(child, 'close')
  const stop = onExit(() => {
    child.kill('SIGKILL')
    return exited
  })
  try {
    for await (const line of createInterface({ input: child.stdio[3] as Readable })) {
      const { event, port } = JSON.parse(line)
      if (event === 'listen')
        return await use(`http://127.0.0.1:${port}`, () => threadCpuMs(child.pid ?? -1))
    }
    throw new Error('workerd exited before it started listening')
  } finally {
    await stop()
  }
}
