/** Serves the calls that the bridge Worker forwards from an app's service binding (bridge.ts). */
import { bindingScope, callViaBinding } from '../../../../src/worker/binding/binding.ts'
import { fetchViaBinding } from '../../../../src/worker/binding-http.ts'
import { ports, type Env as WorkerEnv } from '../../../../src/worker/edge.ts'
import { emulatedTraceUrl } from '../../../../src/worker/routing/own-location.ts'
import { BINDING_KEY } from '../runtime/config.ts'
import { delayedMembers } from './delayed-members.worker.ts'
import type { Distances } from './distances.ts'
import { edgeEnv } from './separate.worker.ts'

type Env = WorkerEnv & { readonly QUORATE_RTT?: string; readonly [BINDING_KEY]?: string }

export const bindingPort: ExportedHandler<Env> = {
  async fetch(request, env, ctx) {
    if (!hasKey(request, env[BINDING_KEY])) return new Response(null, { status: 403 })
    const { pathname, searchParams } = new URL(request.url)
    const { props, url, method, requestId, ageMs, minRevision } = JSON.parse(
      searchParams.get('call') ?? '',
    )
    const binding = { ports, env: inCallerRegion(edgeEnv(env)), ctx, props }
    if (pathname === '/scope') return Response.json(bindingScope(binding))
    if (pathname === '/fetch') return fetchViaBinding(binding, new Request(url, request))
    const response = await callViaBinding(binding, method, await request.bytes(), {
      requestId: Uint8Array.from(requestId),
      ageMs,
      minRevision: BigInt(minRevision),
    })
    if (response instanceof Response) return response
    if (response instanceof Uint8Array) return new Response(response)
    return Response.json(response, { status: 400 })
  },
}

function hasKey({ headers }: Request, key: string | undefined): boolean {
  const encoder = new TextEncoder()
  const [given, expected] = [
    encoder.encode(headers.get('authorization') ?? ''),
    encoder.encode(key),
  ]
  if (key === undefined || given.length !== expected.length) return false
  return crypto.subtle.timingSafeEqual(given, expected)
}

/** Places the app in the caller's region of `--rtt`, if that option is set. */
function inCallerRegion(env: Env): Env {
  if (env.QUORATE_RTT === undefined) return env
  const distances = JSON.parse(env.QUORATE_RTT) as Distances
  return {
    ...env,
    MEMBERS: delayedMembers(env.MEMBERS, distances),
    QUORATE_TRACE_URL: emulatedTraceUrl(distances.caller),
  }
}
