/** An app in a temporary folder, with the guide's files, and the commands that run in it. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { delimiter, dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { onExit } from '../harness/cleanup.ts'
import { kill, root } from '../harness/processes.ts'

const WAIT_MS = 240_000
const GUIDE = readFileSync(join(root, 'docs/guides/frameworks.md'), 'utf8')

/** Returns the files and commands of a section. A file's block starts with its path. */
export function guideSection(title: string) {
  const section = GUIDE.split(/^## /m).find((text) => text.startsWith(`${title}\n`)) ?? ''
  const files: Record<string, string> = {}
  const commands: string[] = []
  for (const [, language, code = ''] of section.matchAll(/^```(\w+)\n(.*?)^```/gms)) {
    const path = /^(?:\/\/|<!--) (\S+)/m.exec(code)?.[1]
    if (language === 'sh')
      commands.push(...(code.match(/(?:(?<=^npx )|^npm run ).*?(?= *(#|$))/gm) ?? []))
    else if (path) files[path] = code
    else assert.fail(`a block in "${title}" has no path`)
  }
  return { files, commands }
}

/** Repeats `attempt` until it returns something truthy. */
export async function eventually<T>(attempt: () => T | Promise<T>): Promise<NonNullable<T>> {
  const deadline = performance.now() + WAIT_MS
  for (; performance.now() < deadline; await sleep(200)) {
    const result = await attempt()
    if (result) return result
  }
  throw new Error(`timed out waiting for ${attempt}`)
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}

export class Project {
  readonly dir: string
  readonly #home: string
  /** The output of every command, for the report of a failure. */
  log = ''
  readonly #stops: (() => Promise<void>)[] = []

  /** Projects with the same `home` share the default dev registries, as on one machine. */
  constructor(dir: string, home: string) {
    this.dir = dir
    this.#home = home
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.dir, name)), { recursive: true })
      writeFileSync(join(this.dir, name), text)
    }
  }

  /** Starts a command. `stop` acts like Ctrl-C, and waits for all processes that share its output. */
  start(command: string) {
    const { PATH, HOME } = process.env
    const isNpm = command.startsWith('npm ')
    // Tools change their behavior for many variables, so only npm inherits the environment.
    const env = {
      ...{ HOME, XDG_CONFIG_HOME: this.#home, NO_COLOR: '1', NEXT_TELEMETRY_DISABLED: '1' },
      ...{ ASTRO_TELEMETRY_DISABLED: '1', WRANGLER_SEND_METRICS: 'false' },
      CLOUDFLARE_CF_FETCH_ENABLED: 'false',
      PATH: [join(this.dir, 'node_modules/.bin'), dirname(process.execPath), PATH].join(delimiter),
    }
    const line = command.replace(/^quorate dev/, '$& --port 0')
    const options = { cwd: this.dir, env: isNpm ? process.env : env, detached: true }
    const child = spawn('sh', ['-c', `exec ${line} 2>&1`], options)
    let output = ''
    this.log += `\n$ ${line}\n`
    child.stdout.on('data', (text) => {
      output += text
      this.log += text
    })
    const exited = once(child, 'close').then(([code]) => code as number | null)
    const stop = onExit(async () => {
      const group = -(child.pid ?? Number.NaN)
      kill(group, 'SIGINT')
      const timeout = sleep(60_000, 'timeout', { ref: false })
      if ((await Promise.race([exited, timeout])) !== 'timeout') return
      kill(group, 'SIGKILL')
      assert.fail(`${command} did not stop`)
    })
    this.#stops.push(stop)
    const waitFor = (pattern: RegExp) =>
      eventually(() => {
        assert.equal(child.exitCode, null, `${line} exited:\n${output.slice(-2000)}`)
        return pattern.exec(output)
      })
    return { exited, stop, waitFor, output: () => output }
  }

  async stopAll(): Promise<void> {
    await Promise.allSettled(this.#stops.map((stop) => stop()))
  }

  /** Runs a command to its end, and returns its output. */
  async run(command: string, expectedCode = 0): Promise<string> {
    const { exited, stop, output } = this.start(command)
    const code = await exited
    await stop()
    assert.equal(code, expectedCode, `${command} exited with ${code}`)
    return output()
  }

  /** Starts a server on a free port, and waits until it has printed its URL. */
  async serve(line: string) {
    // Run a script's own text, so that its cluster gets a free port too.
    const [, script] = /^npm run (\w+)$/.exec(line) ?? []
    const manifest = join(this.dir, 'package.json')
    const command = script ? JSON.parse(readFileSync(manifest, 'utf8')).scripts[script] : line
    const port = await freePort()
    const inspector = command.includes('wrangler dev') ? ' --inspector-port 0' : ''
    const server = this.start(`${command} --port ${port}${inspector}`)
    await server.waitFor(new RegExp(`http://localhost:${port}`))
    const get = async (path: string) => {
      const signal = AbortSignal.timeout(WAIT_MS)
      const response = await fetch(`http://localhost:${port}${path}`, { signal })
      const { status } = response
      const text = await response.text()
      assert.equal(status, 200, `${path}: ${status} ${text.slice(0, 300)}`)
      return text
    }
    return { ...server, get }
  }
}
