/**
 * Wraps the Worker for `npm start -- --separate`, where each member runs in its own process.
 * Requests for another member go to the Unix socket of that member's process. The sockets are in
 * the data directory, which only its owner can access. The code in src/ is unaware of this.
 */
import type { DurableObject } from 'cloudflare:workers'
import { processFor } from './processes.ts'

/** The bindings from runtime/config.ts, including `PROCESS_<name>` for each other process. */
interface Env extends Readonly<Record<string, unknown>> {
  readonly MEMBERS: DurableObjectNamespace
  /** The name of this process. Undefined if it is the only one. */
  readonly QUORATE_PROCESS?: string
}

/** The processes that are partitioned from all others. Set by the `c` command in faults.ts. */
let partitioned: ReadonlySet<string> = new Set()

type Class = new (ctx: DurableObjectState, env: never) => DurableObject

function withRemoteMembers(env: Env): Env {
  const { MEMBERS, QUORATE_PROCESS: self } = env
  if (self === undefined) return env
  const get = (
    id: DurableObjectId,
    options?: DurableObjectNamespaceGetDurableObjectOptions,
  ): DurableObjectStub => {
    const target = processFor(id.name ?? '', (name) => name === self || `PROCESS_${name}` in env)
    if (target === self) return MEMBERS.get(id, options)
    const process = env[`PROCESS_${target}`] as Fetcher
    const isPartitioned = (): boolean => partitioned.has(target) || partitioned.has(self)
    const fetch = async (url: string, init?: RequestInit): Promise<Response> => {
      if (isPartitioned()) throw new Error(`${target} is unreachable from ${self}`)
      const response = await process.fetch(url, init)
      if (response.webSocket !== null) closeOnPartition(response.webSocket, isPartitioned)
      return response
    }
    return { fetch } as unknown as DurableObjectStub
  }
  const namespace = { idFromName: (name: string) => MEMBERS.idFromName(name), get }
  return { ...env, MEMBERS: namespace as unknown as DurableObjectNamespace }
}

/** Closes the socket on any attempt to send or receive during a partition. */
function closeOnPartition(socket: WebSocket, isPartitioned: () => boolean): void {
  const send = socket.send.bind(socket)
  socket.send = (message) => (isPartitioned() ? socket.close() : send(message))
  socket.addEventListener('message', (event) => {
    if (!isPartitioned()) return
    event.stopImmediatePropagation()
    socket.close()
  })
}

/** Wraps the edge so that it can reach the members in all processes. */
export function wrapEdge(app: ExportedHandler<Env>): ExportedHandler<Env> {
  return {
    fetch(request, env, ctx) {
      if (!app.fetch) throw new TypeError('the Worker has no fetch handler')
      return app.fetch(request, withRemoteMembers(env), ctx)
    },
  }
}

/** Wraps the member class so that it can reach peers in other processes. */
export function wrapMember(Member: Class): Class {
  return class extends Member {
    constructor(ctx: DurableObjectState, env: never) {
      super(ctx, withRemoteMembers(env) as never)
    }
  }
}

/**
 * Handles requests from other processes to the objects in this process. A request without an object
 * name comes from the starter (the parent Node process), and sets the list of partitioned
 * processes.
 */
export const inside: ExportedHandler<Env> = {
  async fetch(request, { MEMBERS }) {
    const object = decodeURIComponent(new URL(request.url).pathname.slice(1))
    if (object === '') {
      partitioned = new Set((await request.json()) as string[])
      return new Response()
    }
    return MEMBERS.get(MEMBERS.idFromName(object)).fetch(request)
  },
}
