/** An app that reads a flag from a module-level cache, by binding or from an embedded cluster. */
import { env } from 'cloudflare:workers'
import { createQuorate } from '../../../../src/worker/embedded.ts'
import { type Binding, connect } from '../../src/index.ts'

export { QuorateMember } from '../../../../src/worker/embedded.ts'

const { QUORATE } = env as { readonly QUORATE?: Binding }
const binding = QUORATE ?? (createQuorate(env as never).binding as unknown as Binding)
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

// The test advances the clock of the isolate, so that it does not have to wait for a copy to age.
let offsetMs = 0
const realNow = Date.now
Date.now = () => realNow() + offsetMs

export default {
  async fetch(request: Request): Promise<Response> {
    const [, route, argument = ''] = new URL(request.url).pathname.split('/')
    if (route === 'put') await connect(binding).put('flags/dark', argument)
    if (route === 'advance') offsetMs += Number(argument)
    if (route === 'hang') shouldHang = true
    if (route !== 'read') return Response.json(calls)
    return Response.json(await flags.get('flags/dark').text())
  },
}
