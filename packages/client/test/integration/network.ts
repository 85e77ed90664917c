/** Faults between a client and its cluster, for every transport. Runs in Node and in workerd. */
import { sleep } from '../../src/base/time.ts'
import type { Binding, ConnectOptions } from '../../src/index.ts'

/** What a proxy returns in place of the cluster's response. */
export interface ErrorPage {
  readonly status: number
  readonly body: string
}

export class Network {
  /** How long each new stream is delayed, in milliseconds. Other calls overtake it. */
  streamDelay = 0
  /** The number of requests that have received an error page. */
  failures = 0
  #page: ErrorPage | undefined
  #cuts: (() => void)[] = []

  /** Breaks every open stream. */
  cut(): void {
    for (const cut of this.#cuts.splice(0)) cut()
  }

  /** Breaks every open stream, and responds to all requests with `page` until `recover`. */
  fail(page: ErrorPage): void {
    this.#page = page
    this.cut()
  }

  recover(): void {
    this.#page = undefined
  }

  /** Returns the options that send a client by URL through this network. */
  platform(allowsSockets: boolean): Pick<ConnectOptions, 'fetch' | 'WebSocket'> {
    const network = this
    return {
      fetch: async (url, init) => {
        if (!url.endsWith('/watch')) return this.#errorPage() ?? fetch(url, init)
        await sleep(this.streamDelay)
        const cut = new AbortController()
        this.#cuts.push(() => cut.abort())
        const signal = AbortSignal.any([cut.signal, init.signal as AbortSignal])
        return this.#errorPage() ?? fetch(url, { ...init, signal })
      },
      WebSocket: class extends WebSocket {
        constructor(url: string, protocols: string[]) {
          // A WebSocket does not show its client the page. Nothing listens on this port.
          super(allowsSockets && !network.#page ? url : 'ws://127.0.0.1:2', protocols)
          network.#track(this)
        }

        override send(data: string): void {
          setTimeout(() => super.send(data), network.streamDelay)
        }
      },
    }
  }

  /** Returns a binding that goes through this network. An RPC throws in place of an error page. */
  wrap(target: Binding): Binding {
    const binding = {
      call: async (...args: unknown[]) => {
        if (this.#errorPage()) throw new Error('Network connection lost.')
        return Object(target).call(...args)
      },
      fetch: async (...args: Parameters<Binding['fetch']>) => {
        await sleep(this.streamDelay)
        const response = this.#errorPage() ?? (await target.fetch(...args))
        const { webSocket } = Object(response)
        if (!webSocket) return response
        // The outage may have started in the meantime.
        if (this.#page === undefined) this.#track(webSocket)
        return this.#errorPage() ?? response
      },
    }
    return binding
  }

  #track(socket: WebSocket): void {
    this.#cuts.push(() => socket.dispatchEvent(new Event('error') as never))
  }

  #errorPage(): Response | undefined {
    if (this.#page === undefined) return undefined
    this.failures++
    return new Response(this.#page.body, { status: this.#page.status })
  }
}
