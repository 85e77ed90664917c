/** Call contexts for tests that enter the edge below its HTTP router. */

import { ANONYMOUS_ACCOUNT } from '../../src/base/accounts.ts'
import { MemoryBudget } from '../../src/base/memory-budget.ts'
import { MEMORY_BUDGET_BYTES } from '../../src/limits.ts'
import type { CallContext, EdgePorts } from '../../src/worker/context/context.ts'
import { DEFAULT_OPTIONS } from '../../src/worker/context/context.ts'
import { Subrequests } from '../../src/worker/context/subrequests.ts'
import { Trace } from '../../src/worker/context/trace.ts'
import type { RequestContext } from '../../src/worker/http/request-context.ts'
import { RequestHeaders } from '../../src/worker/http/request-headers.ts'

const clock = {
  now: () => Date.now(),
  setTimer: (ms: number, fn: () => void) => setTimeout(fn, ms),
}

/** Returns the context of an anonymous call to the default cluster, with its own memory budget. */
export function testContext<E extends object>(
  ports: EdgePorts<E>,
  overrides: Partial<CallContext<E>> = {},
): CallContext<E> {
  const env = overrides.env ?? ({} as E)
  return {
    env,
    startedAt: Date.now(),
    ports,
    target: { cluster: 'default', member: null },
    authRequired: false,
    autoCreate: false,
    address: null,
    network: null,
    isLoopback: true,
    cf: undefined,
    trace: new Trace(null),
    signal: undefined,
    waitUntil: () => {},
    subrequests: new Subrequests(env),
    timers: undefined,
    memory: testBudget(),
    account: ANONYMOUS_ACCOUNT,
    options: DEFAULT_OPTIONS,
    ...overrides,
  }
}

export function testBudget(bytes = MEMORY_BUDGET_BYTES): MemoryBudget {
  return new MemoryBudget(bytes, clock)
}

/** Returns the same context as `testContext`, for an HTTP request. */
export function testRequest(ports: EdgePorts<object>, request: Request): RequestContext<object> {
  const { pathname: path } = new URL(request.url)
  const headers = new RequestHeaders(request.headers)
  return { ...testContext(ports), request, headers, path, access: undefined }
}
