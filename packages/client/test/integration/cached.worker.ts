/** An app that reads a flag from a module-level cache, over a binding. */
import { env } from 'cloudflare:workers'
import { RangeRequest, RangeResponse } from '../../src/generated/messages.ts'
import { type Binding, connect, defineConfig } from '../../src/index.ts'
import { decode, encode } from '../../src/transport/protobuf.ts'

const { QUORATE: binding } = env as { readonly QUORATE: Binding }
const { call } = binding as unknown as { call(...args: unknown[]): Promise<unknown> }

/** The number of calls that the cache has started, and the number that have returned. */
const calls = { started: 0, returned: 0 }
/** Makes the next call hang. */
let shouldHang = false

/** Delays each call, so that a background refresh outlasts the request that started it. */
const slowBinding = {
  fetch: () => Promise.reject(new Error('no session is needed')),
  async call(...args: unknown[]) {
    calls.started++
    const ms = shouldHang ? 600_000 : 50
    shouldHang = false
    await scheduler.wait(ms)
    const response = await call(...args)
    calls.returned++
    return response
  },
}
const flags = connect(slowBinding, { timeout: 600_000 }).cached('flags/')

/** A binding without a cluster. Its one key counts the calls, and the test sets its behavior. */
const stub = { calls: 0, latencyMs: 0, isDown: false }
const stubBinding = {
  fetch: slowBinding.fetch,
  scope: async () => 'scope',
  async call() {
    const value = new TextEncoder().encode(String(++stub.calls))
    await scheduler.wait(stub.latencyMs)
    if (stub.isDown) throw new Error('Network connection lost.')
    const kvs = [{ key: new TextEncoder().encode('count'), value }]
    return encode(RangeResponse, { header: { revision: 1n }, kvs })
  },
}
const shortLived = connect(stubBinding).cached('', { maxStale: 20 })
let arrivals = 0

/** A configuration whose stored value is invalid. Only a lookup finds the valid one. */
const typo = { lookups: 0, errors: 0, arrivals: 0 }
const typoBinding = {
  fetch: slowBinding.fetch,
  async call(_: string, request: Uint8Array) {
    const isLookup = decode(RangeRequest, request).revision > 0n
    typo.lookups += Number(isLookup)
    await scheduler.wait(30)
    const [text, version] = isLookup ? ['7', 1n] : ['typo', 2n]
    const [key, value] = [new TextEncoder().encode('n'), new TextEncoder().encode(text)]
    const kvs = [{ key, value, version, create_revision: 1n, mod_revision: version }]
    return encode(RangeResponse, { header: { revision: 2n }, kvs })
  },
}
const anything = { '~standard': { validate: (value: unknown) => ({ value }) } }
const withTypo = connect(typoBinding).config(
  defineConfig('', { entries: anything, fallback: {} }),
  {
    onError: () => typo.errors++,
  },
)

/** Reads with a new client, as a new isolate does. */
async function readShared(): Promise<string> {
  const cache = connect(stubBinding).cached('', { shared: 'name', onError() {} })
  const { entries, stale } = await cache.snapshot()
  return `${stale ? 'stale ' : ''}${entries.get('count')?.text()}`
}

/** Reads twice at once with timers that never fire, as in an app's tests. */
async function readWithFakeTimers(): Promise<number> {
  const { setTimeout } = globalThis
  Object.assign(globalThis, { setTimeout: () => 0 })
  try {
    const cache = connect(stubBinding).cached('')
    return (await Promise.all([cache.getAll(), cache.getAll()])).length
  } finally {
    Object.assign(globalThis, { setTimeout })
  }
}

const STUB_ROUTES: Record<string, (argument: string) => unknown> = {
  latency: (ms) => Object.assign(stub, { latencyMs: Number(ms) }),
  down: () => Object.assign(stub, { isDown: true }),
  /** Reads once `count` requests have arrived. */
  async short(count) {
    for (arrivals++; arrivals < Number(count); ) await scheduler.wait(1)
    return (await shortLived.snapshot({ timeout: 600_000 })).stale
  },
  /** Reads once `count` requests have arrived. */
  async typo(count) {
    for (typo.arrivals++; typo.arrivals < Number(count); ) await scheduler.wait(1)
    return [await withTypo.get(), typo.lookups, typo.errors]
  },
  shared: readShared,
  timers: readWithFakeTimers,
}

// The test advances the clock of the isolate, so that it does not have to wait for a copy to age.
let offsetMs = 0
const realNow = Date.now
Date.now = () => realNow() + offsetMs

export default {
  async fetch(request: Request): Promise<Response> {
    const [, route = '', argument = ''] = new URL(request.url).pathname.split('/')
    if (route in STUB_ROUTES) return Response.json(await STUB_ROUTES[route]?.(argument))
    if (route === 'put') await connect(binding).put('flags/dark', argument)
    if (route === 'advance') offsetMs += Number(argument)
    if (route === 'hang') shouldHang = true
    if (route !== 'read') return Response.json(calls)
    return Response.json(await flags.get('flags/dark').text())
  },
}
