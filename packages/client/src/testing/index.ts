/** Disposable clusters for application tests, with fault injection. */

import {
  check,
  invalid,
  is,
  listOf,
  matching,
  optional,
  PLAIN,
  STRING,
  settings,
} from '../base/check.ts'
import { discardCopies } from '../cache/reset.ts'
import type { Client } from '../client.ts'
import { type BindingOptions, type ConnectOptions, connect } from '../connect.ts'
import { isBinding } from '../transport/binding.ts'
import { isWorker } from '../transport/caller.ts'
import type { Binding } from '../transport/transport.ts'

/** Options for `testCluster`. */
export interface TestOptions {
  /** The number of members, from 1 to 9. Default: 3. */
  readonly members?: number | undefined
  /** For tests that run in workerd: the app's service binding to the Worker from `testWorker`. */
  readonly binding?: Binding | undefined
}

/** The test server's response to a command. */
interface CommandResponse {
  readonly error?: string
  readonly cluster?: string
  readonly members?: readonly string[]
  readonly leader?: string
}

type RunCommand = (command: object) => Promise<CommandResponse>

const MAX_ADVANCE_MS = 30 * 24 * 3600 * 1000
const between = (min: number, max: number) => (value: unknown) =>
  Number.isInteger(value) && Number(value) >= min && Number(value) <= max
const MEMBERS = is('an integer from 1 to 9', between(1, 9))
const MS = is(`an integer from 0 to ${MAX_ADVANCE_MS} (30 days)`, between(0, MAX_ADVANCE_MS))
const BINDING = is('a service binding', isBinding)

/**
 * Creates an empty cluster for a test, which takes milliseconds. In Node, the first call starts a
 * local server that exits with the process. In workerd, pass `binding`, which then points to the
 * new cluster. The app's caches are reset as well.
 *
 * ```ts
 * await using cluster = await testCluster()
 * const q = cluster.connect()
 * ```
 */
export async function testCluster(options: TestOptions = {}): Promise<TestCluster> {
  check('testCluster', arguments, {
    options: settings({ members: MEMBERS, binding: BINDING }),
  })
  const { members = 3, binding } = options
  const createCommand = { do: 'create', members }
  if (binding !== undefined) {
    const run = bindingRunner(binding)
    const { members: names = [] } = await run(createCommand)
    resetCaches()
    return new TestCluster(run, binding, undefined, names)
  }
  if (isWorker)
    throw new TypeError(
      'testCluster: a test in workerd needs a binding. Call testCluster({ binding: env.QUORATE })',
    )
  const { serve } = await import('./server.ts')
  const server = await serve()
  const { cluster, members: names = [] } = await urlRunner(server, '')(createCommand)
  const url = `${server}/clusters/${cluster}`
  return new TestCluster(urlRunner(server, cluster ?? ''), undefined, url, names)
}

/**
 * Returns the options that run Quorate as an auxiliary Worker under `@cloudflare/vitest-plugin`,
 * `@cloudflare/vitest-pool-workers` or Miniflare. Declare a service binding to it in the app's
 * Wrangler configuration, as you would in production. `name` is the name of that service, and
 * defaults to `quorate`. Rejects if the project's test pool or Miniflare is too old.
 *
 * ```ts
 * cloudflareTest({
 *   wrangler: { configPath: './wrangler.toml' },
 *   miniflare: { workers: [await testWorker()] },
 * })
 * ```
 */
export async function testWorker(options: { readonly name?: string | undefined } = {}) {
  check('testWorker', arguments, {
    options: settings({ name: matching('a non-empty string', /./) }),
  })
  const { name = 'quorate' } = options
  const { script } = await import('./server.ts')
  const { path, compatibilityDate, compatibilityFlags, checkTestRunner } = await script()
  checkTestRunner(process.cwd())
  return {
    name,
    modules: true,
    modulesRoot: path.replace(/[^/\\]+$/, ''),
    scriptPath: path,
    compatibilityDate,
    compatibilityFlags: [...compatibilityFlags],
    bindings: { QUORATE_TRACE_URL: '' },
    durableObjects: { MEMBERS: { className: 'QuorateMember', useSQLite: true } },
  }
}

/**
 * Empties every cache that `q.cached` has created, so that its next read goes to the cluster. Call
 * it if a test needs the app to see another client's write immediately.
 *
 * ```ts
 * await cluster.connect().put('flags/dark', 'true')
 * resetCaches()
 * ```
 */
export function resetCaches(): void {
  check('resetCaches', arguments, {})
  discardCopies()
}

/** A cluster for a single test, returned by `testCluster`. */
export class TestCluster {
  /** The names of the cluster's members. */
  readonly members: readonly string[]
  readonly #run: RunCommand
  readonly #binding: Binding | undefined
  readonly #url: string | undefined
  readonly #clients: Client[] = []

  /** Exactly one of `binding` and `url` is set. */
  constructor(
    run: RunCommand,
    binding: Binding | undefined,
    url: string | undefined,
    members: readonly string[],
  ) {
    this.#run = run
    this.#binding = binding
    this.#url = url
    this.members = members
  }

  /** The cluster's URL, for any client of etcd's JSON API. Throws if the cluster uses a binding. */
  get url(): string {
    if (this.#url !== undefined) return this.#url
    throw new TypeError('this test cluster has no URL. Use its binding or cluster.connect()')
  }

  /**
   * Returns a client that is closed together with the cluster. Accepts the options of `connect`,
   * except for `url`, `urls` and `cluster`.
   *
   * ```ts
   * const q = cluster.connect({ prefix: 'app/' })
   * ```
   */
  connect(options: Omit<ConnectOptions, 'url' | 'urls' | 'cluster'> & BindingOptions = {}): Client {
    check('connect', arguments, { options: optional(PLAIN) })
    for (const name of ['url', 'urls', 'cluster'])
      if (Object(options)[name] !== undefined)
        invalid(`connect: options.${name} is set by the test cluster. Remove it`)
    // `near` applies only to bindings.
    const { near, ...rest } = options
    const client =
      this.#binding === undefined
        ? connect({ ...rest, url: this.url })
        : connect(this.#binding, options)
    this.#clients.push(client)
    return client
  }

  /**
   * Returns the name of the current leader.
   *
   * ```ts
   * await cluster.cutOff(await cluster.leader())
   * ```
   */
  async leader(): Promise<string> {
    return (await this.#run({ do: 'leader' })).leader ?? ''
  }

  /**
   * Partitions the named members from their peers and from all clients until `heal` is called, as
   * in a regional outage. The cluster is unavailable if the remaining members are not a majority.
   *
   * ```ts
   * await cluster.cutOff('m2')
   * ```
   */
  async cutOff(...members: readonly string[]): Promise<void> {
    listOf(STRING)(members, 'cutOff: members')
    await this.#run({ do: 'cutOff', members })
  }

  /**
   * Reconnects all members that `cutOff` partitioned.
   *
   * ```ts
   * await cluster.heal()
   * ```
   */
  async heal(): Promise<void> {
    check('heal', arguments, {})
    await this.#run({ do: 'heal' })
  }

  /**
   * Kills the leader and waits for a new one to be elected, which takes a second or two. Resolves
   * to the name of the killed member, which rejoins as a follower.
   *
   * ```ts
   * await cluster.killLeader()
   * await q.put('a', '2') // served by the new leader
   * ```
   */
  async killLeader(): Promise<string> {
    check('killLeader', arguments, {})
    return (await this.#run({ do: 'killLeader' })).leader ?? ''
  }

  /**
   * Advances the cluster's clock by `ms` milliseconds (at most 30 days) without renewing any
   * leases. By the time the call resolves, leases and locks with a shorter TTL have expired. This
   * simulates a long process pause: a holder only detects the loss at its next keepalive or when a
   * guarded write fails.
   *
   * ```ts
   * await cluster.advance(60_000)
   * ```
   */
  async advance(ms: number): Promise<void> {
    check('advance', arguments, { ms: MS })
    await this.#run({ do: 'advance', ms })
  }

  /**
   * Closes the cluster's clients and deletes the cluster. `await using` calls this at the end of
   * the block.
   *
   * ```ts
   * const cluster = await testCluster()
   * onTestFinished(() => cluster.close())
   * ```
   */
  async close(): Promise<void> {
    for (const client of this.#clients) client.close()
    await this.#run({ do: 'delete' })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

function urlRunner(server: string, cluster: string): RunCommand {
  return async (command) => {
    const response = await fetch(`${server}/testing?cluster=${cluster}`, {
      method: 'POST',
      body: JSON.stringify(command),
    })
    if (!response.ok) throw new Error(`the test server failed: ${await response.text()}`)
    return throwIfError((await response.json()) as CommandResponse)
  }
}

function bindingRunner(binding: Binding): RunCommand {
  const { testing } = binding as unknown as { testing(command: object): Promise<CommandResponse> }
  return async (command) => {
    // Miniflare's proxy returns a thenable, which has no `catch`.
    const response = await Promise.resolve(testing(command)).catch((cause: unknown) => {
      if (!/does not implement/.test(String(cause))) throw cause
      throw new TypeError(
        'this binding does not point to testWorker(). Set its service to that Worker and its entrypoint to QuorateBinding',
        { cause },
      )
    })
    return throwIfError(response)
  }
}

function throwIfError(response: CommandResponse): CommandResponse {
  if (response.error !== undefined) throw new Error(response.error)
  return response
}
