/** Clusters for an app's tests: one for each test, which can be harmed. */

import { isBinding } from '../binding.ts'
import { isWorker } from '../caller.ts'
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
} from '../check.ts'
import { type BindingOptions, type Client, type ConnectOptions, connect } from '../client.ts'
import type { Binding } from '../transport.ts'

export interface TestOptions {
  /** How many members the cluster has: 3. */
  readonly members?: number | undefined
  /** In a test that runs in workerd: the app's binding to the Worker that `testWorker` gives. */
  readonly binding?: Binding | undefined
}

/** What the server answers to a command. */
interface CallResponse {
  readonly error?: string
  readonly cluster?: string
  readonly members?: readonly string[]
  readonly leader?: string
}

type Run = (command: object) => Promise<CallResponse>

const LONGEST_MS = 30 * 24 * 3600 * 1000
const between = (min: number, max: number) => (value: unknown) =>
  Number.isInteger(value) && Number(value) >= min && Number(value) <= max
const MEMBERS = is('an integer from 1 to 9', between(1, 9))
const MS = is(`an integer from 0 to ${LONGEST_MS} (30 days)`, between(0, LONGEST_MS))
const BINDING = is('a service binding', isBinding)

/**
 * Makes an empty cluster, in milliseconds: the server behind it is started by the first call, and
 * ends with this process. In a Worker's test, its binding reaches the new cluster from then on.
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
  const make = { do: 'make', members }
  if (binding !== undefined) {
    const run = byBinding(binding)
    return new TestCluster(run, binding, undefined, (await run(make)).members ?? [])
  }
  if (isWorker)
    throw new TypeError(
      'a test that runs in workerd reaches a cluster by a binding: testCluster({ binding: env.QUORATE })',
    )
  const { serve } = await import('./server.ts')
  const server = await serve()
  const { cluster, members: names = [] } = await byURL(server, '')(make)
  const url = `${server}/clusters/${cluster}`
  return new TestCluster(byURL(server, cluster ?? ''), undefined, url, names)
}

/**
 * Quorate as a Worker beside the app's, for the options of `@cloudflare/vitest-plugin`. The app's
 * own configuration has the binding to it, as for a deployment.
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
  const { path, compatibilityDate, compatibilityFlags } = await script()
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

/** A cluster that belongs to one test. `testCluster` makes it. */
export class TestCluster {
  /** The names of its members. */
  readonly members: readonly string[]
  readonly #run: Run
  readonly #binding: Binding | undefined
  readonly #url: string | undefined
  readonly #clients: Client[] = []

  /** It is reached by the binding, or by the URL. */
  constructor(
    run: Run,
    binding: Binding | undefined,
    url: string | undefined,
    members: readonly string[],
  ) {
    this.#run = run
    this.#binding = binding
    this.#url = url
    this.members = members
  }

  /** For the app, and for any client of etcd's JSON API. */
  get url(): string {
    if (this.#url !== undefined) return this.#url
    throw new TypeError('this cluster has no URL: it is reached by the binding')
  }

  /**
   * A client of it, closed with the cluster. It takes the options of `connect`.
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
   * The name of the member that leads.
   *
   * ```ts
   * await cluster.cutOff(await cluster.leader())
   * ```
   */
  async leader(): Promise<string> {
    return (await this.#run({ do: 'leader' })).leader ?? ''
  }

  /**
   * Cuts members off, as if their regions were gone: neither the others nor any client reaches them
   * until `heal`. Without a majority the cluster answers nobody.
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
   * All members that were cut off are back.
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
   * Kills the member that leads, and tells its name as soon as another leads, which takes a second
   * or two. It is back then, as a follower.
   *
   * ```ts
   * await cluster.killLeader()
   * await q.put('a', '2') // goes on with another leader
   * ```
   */
  async killLeader(): Promise<string> {
    check('killLeader', arguments, {})
    return (await this.#run({ do: 'killLeader' })).leader ?? ''
  }

  /**
   * Lets time pass for the cluster at once, in which nobody has kept a lease alive: locks and
   * leases of fewer milliseconds have ended when this is done. Their owners hear of it as after a
   * long sleep: at their next sign of life, or when a guarded write is refused.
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
   * Closes its clients and deletes it; so does the end of a block with `await using`.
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

function byURL(server: string, cluster: string): Run {
  return async (command) => {
    const response = await fetch(`${server}/testing?cluster=${cluster}`, {
      method: 'POST',
      body: JSON.stringify(command),
    })
    if (!response.ok) throw new Error(`the server for tests failed: ${await response.text()}`)
    return checked((await response.json()) as CallResponse)
  }
}

function byBinding(binding: Binding): Run {
  const { testing } = binding as unknown as { testing(command: object): Promise<CallResponse> }
  return async (command) => {
    const response = await testing(command).catch((cause: unknown) => {
      if (!/does not implement/.test(String(cause))) throw cause
      throw new TypeError(
        'this binding leads to no Worker of testWorker(): name it as the service, and QuorateBinding as its entrypoint',
        { cause },
      )
    })
    return checked(response)
  }
}

function checked(response: CallResponse): CallResponse {
  if (response.error !== undefined) throw new Error(response.error)
  return response
}
