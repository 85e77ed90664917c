/**
 * Measures the effect of a deploy on watches. All members restart at once, and all clients
 * reconnect at once while puts continue.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { Connection, call, post } from '../http.ts'
import type { Options } from '../options.ts'
import { type BenchmarkResult, number, type Table, type Verdict } from '../report.ts'
import { spread } from '../stats.ts'
import { awaitLeader, type Cluster, startCluster } from '../targets/cluster.ts'
import { until } from '../watcher.ts'
import { RawSocket } from '../websocket.ts'

const KEYS = 10_000
const SOCKETS = 100
const WRITERS = 4
const WARM_MS = 2000
const AFTER_MS = 1000
/** How long a client waits before it retries. */
const RETRY_MS = 20
const TIMEOUT_MS = 60_000
const PAGE = 1000
const TARGET_SECONDS = 5
const VALUE = btoa('x'.repeat(100))

const keyOf = (i: number): string => `reconnect/${String(i).padStart(5, '0')}`

/** The results of one restart. Times are in milliseconds after the SIGKILL. */
interface Restart {
  readonly firstPut: number
  /** When the last watch was recreated. */
  readonly created: number
  /** When the watchers had received every put made up to `created`. */
  readonly served: number
  /** The total number of successful puts and of reconnection attempts. */
  readonly puts: number
  readonly tries: number
}

interface Message {
  readonly result?: {
    readonly header?: { readonly revision?: string }
    readonly watch_id?: string
    readonly created?: boolean
    readonly canceled?: boolean
    readonly events?: readonly {
      readonly kv: { readonly key: string; readonly mod_revision: string; readonly version: string }
    }[]
  }
}

/**
 * A client that watches a set of keys. When its connection drops, it reconnects and resumes each
 * watch after the last event it received.
 */
class Client {
  readonly keys: readonly string[]
  /** The revision and version of the last event for each key. */
  readonly lastEvents = new Map<string, { readonly revision: number; readonly version: number }>()
  /** The number of watches created on the current connection, and when the last one was created. */
  created = 0
  createdAt = 0
  attempts = 0
  errorMessage: string | null = null
  readonly #port: number
  /** The store's revision at startup. A watch with no events yet starts just after it. */
  readonly #start: number
  #socket: RawSocket | null = null
  #stopped = false

  constructor(port: number, keys: readonly string[], start: number) {
    this.#port = port
    this.keys = keys
    this.#start = start
    this.#open()
  }

  close(): void {
    this.#stopped = true
    this.#socket?.close()
  }

  #open(): void {
    this.created = 0
    this.attempts++
    const socket = new RawSocket(this.#port, '/v3/watch', {
      open: () => {
        const requests = this.keys.map((key, i) => {
          const start_revision = (this.lastEvents.get(key)?.revision ?? this.#start) + 1
          return JSON.stringify({
            create_request: { key: btoa(key), start_revision, watch_id: i + 1 },
          })
        })
        socket.send(...requests)
      },
      message: (text) => this.#onMessage(JSON.parse(text.toString()) as Message),
      close: () => {
        this.created = 0
        if (!this.#stopped) setTimeout(() => this.#stopped || this.#open(), RETRY_MS)
      },
    })
    this.#socket = socket
  }

  #onMessage({ result }: Message): void {
    if (result?.canceled || result === undefined)
      this.errorMessage ??= `a watch was canceled: ${JSON.stringify(result)}`
    if (result?.created) {
      this.created++
      this.createdAt = performance.now()
    }
    for (const { kv } of result?.events ?? []) {
      const key = atob(kv.key)
      const last = this.lastEvents.get(key)
      const now = { revision: Number(kv.mod_revision), version: Number(kv.version) }
      // Every put increments the key's version, so a gap or repeat means a missed or duplicate
      // event.
      if (now.version !== (last?.version ?? 0) + 1) {
        this.errorMessage ??= `${key}: version ${now.version} after ${last?.version ?? 0}`
      }
      this.lastEvents.set(key, now)
    }
  }
}

export async function reconnect(
  { rounds }: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const failures: string[] = []
  const restarts: Restart[] = []
  for (let round = 0; round < rounds; round++) {
    log(`reconnect: round ${round + 1}`)
    const cluster = await startCluster({ name: 'reconnect', members: 3 })
    try {
      await awaitLeader(cluster)
      restarts.push(await restart(cluster, failures))
    } catch (error) {
      failures.push(`reconnect: ${error instanceof Error ? error.message : error}`)
    } finally {
      await cluster.stop()
    }
  }
  return {
    name: 'reconnect',
    tables: [table(restarts)],
    verdicts: verdicts(restarts),
    data: restarts,
    failures,
  }
}

async function restart(cluster: Cluster, failures: string[]): Promise<Restart> {
  const { port } = cluster
  const { header } = await call<{ header: { revision: string } }>(port, '/v3/kv/range', {
    key: btoa('none'),
  })
  const keysPerSocket = KEYS / SOCKETS
  const clients = Array.from({ length: SOCKETS }, (_, s) => {
    const keys = Array.from({ length: keysPerSocket }, (_, i) => keyOf(s * keysPerSocket + i))
    return new Client(port, keys, Number(header.revision))
  })
  const allCreated = (): boolean => clients.every(({ created }) => created === keysPerSocket)
  const load = new Writers(port)
  try {
    await until(allCreated, TIMEOUT_MS, 'timed out creating the watches')
    load.start()
    await sleep(WARM_MS)
    const attempts = clients.reduce((sum, client) => sum + client.attempts, 0)
    const killed = performance.now()
    load.trackFirstPutAfter(killed)
    cluster.killMembers()
    await until(
      () => clients.every(({ created }) => created === 0),
      TIMEOUT_MS,
      'timed out waiting for the connections to drop',
    )
    await until(allCreated, TIMEOUT_MS, 'timed out recreating the watches')
    const created = Math.max(...clients.map(({ createdAt }) => createdAt)) - killed
    const known = new Map(load.revisions)
    const hasCaughtUp = (): boolean =>
      [...known].every(
        ([i, revision]) =>
          (clients[Math.floor(i / keysPerSocket)]?.lastEvents.get(keyOf(i))?.revision ?? 0) >=
          revision,
      )
    await until(hasCaughtUp, TIMEOUT_MS, 'timed out waiting for the watchers to catch up')
    const served = performance.now() - killed
    await sleep(AFTER_MS)
    await load.stop()
    await checkNoMissedEvents(port, clients)
    for (const { errorMessage } of clients)
      if (errorMessage !== null) failures.push(`reconnect: ${errorMessage}`)
    const retried = clients.reduce((sum, client) => sum + client.attempts, 0) - attempts
    return {
      firstPut: load.firstResponse - killed,
      created,
      served,
      puts: load.completed,
      tries: retried,
    }
  } finally {
    await load.stop()
    for (const client of clients) client.close()
  }
}

/** Checks that the last event received for each key matches the key's version in the store. */
async function checkNoMissedEvents(port: number, clients: readonly Client[]): Promise<void> {
  const keysPerSocket = KEYS / SOCKETS
  const last = new Map<string, number>()
  for (let at = 0; at < KEYS; at += PAGE) {
    const range = {
      key: btoa(keyOf(at)),
      range_end: btoa(at + PAGE < KEYS ? keyOf(at + PAGE) : 'reconnect0'),
    }
    const { kvs } = await call<{ kvs?: { key: string; version: string }[] }>(
      port,
      '/v3/kv/range',
      range,
    )
    for (const kv of kvs ?? []) last.set(atob(kv.key), Number(kv.version))
  }
  const missing = (): string | undefined => {
    for (let i = 0; i < KEYS; i++) {
      const received =
        clients[Math.floor(i / keysPerSocket)]?.lastEvents.get(keyOf(i))?.version ?? 0
      if (received !== (last.get(keyOf(i)) ?? 0))
        return `${keyOf(i)}: received ${received} of ${last.get(keyOf(i)) ?? 0} events`
    }
    return undefined
  }
  await until(() => missing() === undefined, TIMEOUT_MS, 'events were missed').catch((error) => {
    throw new Error(`${error instanceof Error ? error.message : error}: ${missing()}`)
  })
}

/** A set of writers that cycle through the keys and reconnect after a connection error. */
class Writers {
  /** The revision of the last acknowledged put of each key. */
  readonly revisions = new Map<number, number>()
  completed = 0
  firstResponse = Number.NaN
  readonly #port: number
  #after = Number.POSITIVE_INFINITY
  #next = 0
  #stopped = false
  #writers: Promise<void>[] = []

  constructor(port: number) {
    this.#port = port
  }

  start(): void {
    this.#writers = Array.from({ length: WRITERS }, () => this.#write())
  }

  /** Makes `firstResponse` record the first successful put that is sent after `moment`. */
  trackFirstPutAfter(moment: number): void {
    this.#after = moment
  }

  async stop(): Promise<void> {
    this.#stopped = true
    await Promise.all(this.#writers)
  }

  async #write(): Promise<void> {
    let connection: Connection | null = null
    while (!this.#stopped) {
      const i = (this.#next++ * 7919) % KEYS
      const sent = performance.now()
      try {
        connection ??= await Connection.open(this.#port)
        const body = JSON.stringify({ key: btoa(keyOf(i)), value: VALUE })
        const { status, body: response } = await connection.send(
          post(this.#port, '/v3/kv/put', body),
        )
        if (status !== 200) continue
        const { header } = JSON.parse(response.toString()) as { header: { revision: string } }
        this.revisions.set(i, Math.max(this.revisions.get(i) ?? 0, Number(header.revision)))
        this.completed++
        if (sent >= this.#after && Number.isNaN(this.firstResponse))
          this.firstResponse = performance.now()
      } catch {
        connection?.close()
        connection = null
        await sleep(RETRY_MS)
      }
    }
    connection?.close()
  }
}

function table(restarts: readonly Restart[]): Table {
  const line = (what: string, select: (restart: Restart) => number): string[] => {
    const { median, min, max } = spread(restarts.map(select))
    return [what, number(median), number(min), number(max)]
  }
  return {
    title: `Resuming ${number(KEYS)} watches on ${SOCKETS} sockets after all members are killed`,
    head: ['milliseconds after the kill', 'median', 'min', 'max'],
    rows: [
      line('first new put succeeds', ({ firstPut }) => firstPut),
      line('last watch is recreated', ({ created }) => created),
      line('all watchers have caught up', ({ served }) => served),
      line('(total successful puts)', ({ puts }) => puts),
      line('(connection attempts)', ({ tries: attempts }) => attempts),
    ],
    notes: [
      `${WRITERS} connections write throughout. Each watch resumes after its last event, and key versions confirm that there are no gaps or duplicates.`,
      "All times include the runtime's startup.",
    ],
  }
}

function verdicts(restarts: readonly Restart[]): Verdict[] {
  const value = spread(restarts.map(({ served }) => served)).max / 1000
  return [
    {
      what: `seconds until all ${number(KEYS)} watches have resumed`,
      value,
      wanted: TARGET_SECONDS,
      atLeast: false,
    },
  ]
}
