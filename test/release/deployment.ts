/**
 * A local deployment in which the edge and each member can run either the old or the new code. The
 * old release starts it with `--separate`. A deploy replaces the bundle and restarts one process,
 * so the settings and the gRPC proxy remain those of the old release.
 */
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { CLUSTER_FORMAT } from '../../src/version.ts'
import { kill, processesIn, root, type StartedProcess, waitForUrl } from '../harness/processes.ts'
import { eventually } from './api.ts'
import { type Build, buildNextRelease } from './new-build.ts'
import { extractCommit, type Release, startCommit } from './releases.ts'

export type Version = 'old' | 'new'
export const MEMBERS = ['m1', 'm2', 'm3'] as const
export type MemberName = (typeof MEMBERS)[number]
const PROCESSES = ['edge', ...MEMBERS] as const
type ProcessName = (typeof PROCESSES)[number]
/** The version that each process runs. Members with the same name share a process. */
export type Layout = Readonly<Record<ProcessName, Version>>

export function everywhere(version: Version): Layout {
  return { edge: version, m1: version, m2: version, m3: version }
}

export class MixedDeployment {
  /** The URL of the edge process. */
  readonly url: string
  readonly builds: Readonly<Record<Version, Build>>
  /** Each member's own port, which is served by an edge of the same version as the member. */
  readonly members: readonly { readonly name: MemberName; readonly url: string }[]
  readonly #server: StartedProcess
  readonly #dataDir: string
  #layout = everywhere('old')
  #deploys = 0

  /** Starts `release`, or else the working tree, in `dir`. All output goes to `members.log`. */
  static async start(release: Release | undefined, dir: string): Promise<MixedDeployment> {
    const sourceDir = release ? join(dir, 'source') : root
    const dataDir = join(dir, 'data')
    if (release) extractCommit(release.commit, sourceDir)
    const newBuild = await buildNextRelease()
    const server = await startCommit(sourceDir, dataDir, '--separate', '--verbose')
    server.child.stderr?.on('data', (text: string) =>
      writeFileSync(join(dir, 'members.log'), text, { flag: 'a' }),
    )
    const url = await waitForUrl(server)
    const old = {
      code: readFileSync(bundleIn(dataDir), 'utf8'),
      format: release?.format ?? CLUSTER_FORMAT,
    }
    return new MixedDeployment(server, dataDir, url, { old, new: newBuild })
  }

  private constructor(
    server: StartedProcess,
    dataDir: string,
    url: string,
    builds: Record<Version, Build>,
  ) {
    this.#server = server
    this.#dataDir = dataDir
    this.url = url
    this.builds = builds
    this.members = JSON.parse(readFileSync(join(dataDir, 'members.json'), 'utf8'))
  }

  get layout(): Layout {
    return this.#layout
  }

  /** The number of times that a process exited other than for a deploy. */
  get crashes(): number {
    return this.#count(' exited after ') - this.#deploys
  }

  /** Restarts the processes whose version changes, one after the other. */
  async deploy(layout: Layout): Promise<void> {
    for (const name of PROCESSES.filter((name) => layout[name] !== this.#layout[name])) {
      writeFileSync(bundleIn(this.#dataDir), this.builds[layout[name]].code)
      const config = join(this.#dataDir, 'run', `${name}.capnp`)
      const workerd = processesIn(config).find(({ args }) => args[0]?.endsWith('workerd'))
      const restarts = this.#count(`${name} restarted`)
      kill(workerd?.pid, 'SIGKILL')
      this.#deploys++
      await eventually(() => {
        if (this.#count(`${name} restarted`) === restarts)
          throw new Error(`${name} did not start with the ${layout[name]} code`)
      })
    }
    this.#layout = layout
  }

  /** Runs the working tree's `quorate` command with `--json`, and returns the parsed output. */
  async cli<T>(...args: string[]): Promise<T> {
    const command = [join(root, 'packages/cli/bin/quorate.js'), '--endpoints', this.url]
    const { stdout } = await promisify(execFile)(process.execPath, [...command, ...args, '--json'])
    return JSON.parse(stdout)
  }

  async stop(): Promise<void> {
    this.#server.child.kill()
    await this.#server.exited
  }

  #count(text: string): number {
    return this.#server.output().split(text).length - 1
  }
}

/** Returns the path of the Worker's bundle, which workerd reads each time it starts. */
function bundleIn(dataDir: string): string {
  return join(dataDir, 'run/worker.js')
}
