/** The server behind `testCluster` in Node: a single workerd that exits with this process. */
import { spawn } from 'node:child_process'
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { pathToFileURL } from 'node:url'

/** The test build of the Quorate Worker, as exported by `quorate/testing`. */
interface Script {
  readonly path: string
  readonly compatibilityDate: string
  readonly compatibilityFlags: readonly string[]
  readonly projectWorkerd: (dir: string) => string
  readonly checkTestRunner: (dir: string) => void
}

const START_TIMEOUT_MS = 30_000
/** The number of lines of workerd's output to include in an error. */
const MAX_OUTPUT_LINES = 20
/**
 * A shell script that runs workerd. When its stdin closes, the script kills workerd and removes the
 * data directory. Stdin closes no matter how the parent process exits.
 */
const SUPERVISOR = `directory=$1; shift
"$@" </dev/null & child=$!
exec >/dev/null 2>&1 3>&-
read -r _
kill -KILL $child; wait $child
rm -rf "$directory"`

let server: Promise<string> | undefined

/** Starts the server on the first call, and returns its URL. */
export function serve(): Promise<string> {
  server ??= start().catch((error: unknown) => {
    server = undefined
    throw error
  })
  return server
}

export function script(): Promise<Script> {
  return import(pathToFileURL(resolveScript()).href)
}

async function start(): Promise<string> {
  const { path, projectWorkerd, ...compatibility } = await script()
  const workerd = projectWorkerd(process.cwd())
  const directory = mkdtempSync(join(tmpdir(), 'quorate-testing-'))
  const file = join(directory, 'config.capnp')
  copyFileSync(path, join(directory, 'worker.js'))
  writeFileSync(file, buildConfig(compatibility))
  const isWindows = process.platform === 'win32'
  const command = [workerd, 'serve', '--control-fd=3', `--directory-path=data=${directory}`, file]
  const [first = '', ...rest] = isWindows
    ? command
    : ['/bin/sh', '-c', SUPERVISOR, 'sh', directory, ...command]
  const child = spawn(first, rest, {
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    // Otherwise Ctrl-C in a terminal would kill the supervisor and orphan workerd.
    detached: !isWindows,
  })
  const output: string[] = []
  const listen = (stream: unknown, onLine: (line: string) => void): void => {
    createInterface({ input: stream as Readable }).on('line', onLine)
  }
  for (const stream of [child.stdout, child.stderr])
    listen(stream, (line) => output.push(line) > MAX_OUTPUT_LINES && output.shift())
  const port = await new Promise<number>((resolve, reject) => {
    const fail = (reason: string): void => {
      clearTimeout(timer)
      child.kill()
      reject(new Error(`the test server did not start: ${[reason, ...output].join('\n')}`))
    }
    const timer = setTimeout(
      () => fail(`timed out after ${START_TIMEOUT_MS / 1000} s`),
      START_TIMEOUT_MS,
    )
    child.once('error', ({ message }) => fail(message))
    // The supervisor script outlives workerd, so use the end of stdout to detect that workerd has
    // exited.
    child.stdout.once('end', () => fail('workerd exited'))
    listen(child.stdio[3], (line) => {
      const { event, port } = JSON.parse(line) as { event: string; port: number }
      if (event !== 'listen') return
      clearTimeout(timer)
      resolve(port)
    })
  })
  if (isWindows)
    process.once('exit', () => {
      child.kill()
      rmSync(directory, { recursive: true, force: true })
    })
  // Do not let the child or its pipes keep the test process alive.
  for (const handle of [child, ...child.stdio]) (handle as { unref?(): void } | null)?.unref?.()
  return `http://127.0.0.1:${port}`
}

function buildConfig({
  compatibilityDate: date,
  compatibilityFlags: flags,
}: Pick<Script, 'compatibilityDate' | 'compatibilityFlags'>): string {
  return `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [
    (name = "quorate", worker = (
      modules = [(name = "worker.js", esModule = embed "worker.js")],
      compatibilityDate = "${date}",
      compatibilityFlags = ${JSON.stringify(flags)},
      bindings = [
        (name = "MEMBERS", durableObjectNamespace = "QuorateMember"),
        (name = "QUORATE_TRACE_URL", text = "")
      ],
      durableObjectNamespaces = [(className = "QuorateMember", uniqueKey = "quorate", enableSql = true)],
      durableObjectStorage = (localDisk = "data")
    )),
    (name = "data", disk = (writable = true)),
    (name = "internet", network = (allow = []))
  ],
  sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "quorate")]
);
`
}

/** Resolves `quorate/testing` from the app, or else from this package. */
function resolveScript(): string {
  let firstError: unknown
  for (const from of [join(process.cwd(), 'package.json'), import.meta.url])
    try {
      return createRequire(from).resolve('quorate/testing')
    } catch (cause) {
      firstError ??= cause
    }
  throw new Error(
    '@quorate/client/testing requires quorate, which is not installed. Install it from the same source as @quorate/client',
    { cause: firstError },
  )
}
