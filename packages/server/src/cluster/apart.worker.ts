/**
 * The Worker as it is, but each member lives in a process of its own: `npm start -- --separate`.
 * What is for a member elsewhere goes to the socket of its process. That socket lies in the data
 * directory, so it is its owner's alone. Nothing in src/ knows of it.
 */
import type { DurableObject } from 'cloudflare:workers'
import { homeOf } from './homes.ts'

/** As the starter writes it (config.ts): `PROCESS_<name>` leads to each other process. */
interface Env extends Readonly<Record<string, unknown>> {
  readonly MEMBERS: DurableObjectNamespace
  /** The name of this process; undefined: it is the only one. */
  readonly QUORATE_PROCESS?: string
}

/** The processes that are cut off from all others: `cut` in faults.ts says which. */
let cut: ReadonlySet<string> = new Set()

type Class = new (ctx: DurableObjectState, env: never) => DurableObject

function withAll(env: Env): Env {
  const { MEMBERS, QUORATE_PROCESS: self } = env
  if (self === undefined) return env
  const get = (
    id: DurableObjectId,
    options?: DurableObjectNamespaceGetDurableObjectOptions,
  ): DurableObjectStub => {
    const home = homeOf(id.name ?? '', (name) => name === self || `PROCESS_${name}` in env)
    if (home === self) return MEMBERS.get(id, options)
    const process = env[`PROCESS_${home}`] as Fetcher
    const isCut = (): boolean => cut.has(home) || cut.has(self)
    const fetch = async (url: string, init?: RequestInit): Promise<Response> => {
      if (isCut()) throw new Error(`${home} can't be reached from ${self}`)
      const response = await process.fetch(url, init)
      if (response.webSocket !== null) endWhenCut(response.webSocket, isCut)
      return response
    }
    return { fetch } as unknown as DurableObjectStub
  }
  const all = { idFromName: (name: string) => MEMBERS.idFromName(name), get }
  return { ...env, MEMBERS: all as unknown as DurableObjectNamespace }
}

/** Nothing passes a wire that is cut: whoever tries finds the socket closed. */
function endWhenCut(socket: WebSocket, isCut: () => boolean): void {
  const send = socket.send.bind(socket)
  socket.send = (message) => (isCut() ? socket.close() : send(message))
  socket.addEventListener('message', (event) => {
    if (!isCut()) return
    event.stopImmediatePropagation()
    socket.close()
  })
}

/** The edge, over the members of all processes. */
export function apartApp(app: ExportedHandler<Env>): ExportedHandler<Env> {
  return {
    fetch(request, env, ctx) {
      if (!app.fetch) throw new TypeError('the Worker has no fetch')
      return app.fetch(request, withAll(env), ctx)
    },
  }
}

/** The class of the members' objects, whose peers are in other processes. */
export function apartMember(Member: Class): Class {
  return class extends Member {
    constructor(ctx: DurableObjectState, env: never) {
      super(ctx, withAll(env) as never)
    }
  }
}

/**
 * What comes from the other processes for the objects of this one; and, for no object, from the
 * starter: who is cut off.
 */
export const inside: ExportedHandler<Env> = {
  async fetch(request, { MEMBERS }) {
    const object = decodeURIComponent(new URL(request.url).pathname.slice(1))
    if (object === '') {
      cut = new Set((await request.json()) as string[])
      return new Response()
    }
    return MEMBERS.get(MEMBERS.idFromName(object)).fetch(request)
  },
}
