/** Makes every call of the edge's tables as every kind of caller, over every transport. */
// @module-tag slow
import '../../../harness/digest.ts'
import { beforeAll, describe, expect, test } from 'vitest'
import { RPCS } from '../../../../src/etcd/generated/rpcs.ts'
import { resolveTarget } from '../../../../src/worker/http/target.ts'
import { PATHS } from '../../../../src/worker/routes.ts'
import { useCheapHashing } from '../../../harness/hashing.ts'
import { useJumpingClock } from '../../../harness/timers.ts'
import { ROUTE_ROWS, type Row, RPC_ROWS } from './matrix-rows.ts'
import { type Cell, overHttp, rpcCells, send, stubRuntime } from './matrix-transports.ts'
import { BINDINGS, type Caller, freshWorld, HTTP_CALLERS, PEOPLE } from './matrix-world.ts'

useCheapHashing()
useJumpingClock()
beforeAll(stubRuntime)

const CALLERS = [...HTTP_CALLERS, ...Object.keys(BINDINGS)] as Caller[]

/** Checks that the denied calls change nothing, and then that the allowed ones succeed. */
async function check(row: Row, cells: readonly Cell[], hasPassword = true): Promise<void> {
  let world = await freshWorld(hasPassword)
  const unexpected: string[] = []
  const report = ({ caller, transport }: Cell, outcome: string) =>
    unexpected.push(`${caller} over ${transport}: ${outcome}`)
  for (const cell of cells.filter(({ caller }) => !row.allowed.includes(caller))) {
    const before = world.state()
    const outcome = await cell.run(world)
    if (outcome !== 'denied') report(cell, `${outcome}, but must be denied`)
    else if (world.state() !== before) report(cell, 'denied, but changed the state')
  }
  let isDone = false
  for (const cell of cells.filter(({ caller }) => row.allowed.includes(caller))) {
    if (isDone && row.isFinal) world = await freshWorld(hasPassword)
    const before = world.state()
    const outcome = await cell.run(world)
    if (cell.caller === 'readOnlyBinding' && world.state() !== before) report(cell, 'wrote')
    // A call that deletes a user, for example, succeeds only once. It must still not be denied.
    const isRepeat =
      isDone && !row.isFinal && /exists|NotFound|NotGranted|Running|compacted/i.test(outcome)
    if (outcome !== (row.fails ?? 'ok') && !isRepeat) report(cell, outcome)
    isDone ||= outcome === 'ok'
  }
  expect(unexpected).toEqual([])
}

describe.each(Object.values(RPCS))('$name', (rpc) => {
  test.each(RPC_ROWS[rpc.name])('row %$', (row) =>
    check(
      row,
      CALLERS.flatMap((caller) => rpcCells(rpc, row.body, caller)),
    ),
  )
})

describe.each([
  ['with a root password', true],
  ['without a root password', false],
])('%s', (_, hasPassword) => {
  test.each(Object.entries(ROUTE_ROWS))('%s', (route, row) => {
    const [method = '', url = ''] = route.split(' ')
    // Without a root password, only the addressed member is asked. A replica cannot tell a forged
    // API key from a new one, so it reports that it is catching up.
    const isUndecided = (caller: Caller) =>
      caller === 'forgedKey' && !hasPassword && url.startsWith('/members/replica-oc/v3/')
    const cells = HTTP_CALLERS.filter((caller) => !isUndecided(caller)).map(
      (caller): Cell => ({
        caller,
        transport: 'HTTP',
        run: (world) => overHttp(world, caller, method, url, row.body),
      }),
    )
    // Without a root password, Access is off, so people are anonymous.
    const as = (caller: Caller) => (caller in PEOPLE ? 'anonymous' : caller)
    const allowed = hasPassword
      ? row.allowed
      : HTTP_CALLERS.filter((caller) => row.withoutPassword.includes(as(caller)))
    return check({ ...row, allowed }, cells, hasPassword)
  })
})

const BINDING_CALLERS = Object.keys(BINDINGS) as Caller[]
const WITH_USER = BINDING_CALLERS.filter((caller) => caller !== 'anonymousBinding')
const WITH_FOLDER = WITH_USER.filter((caller) => caller !== 'neighborBinding')
/** No binding may use any other route. */
const BINDING_ROUTES: Readonly<Record<string, readonly Caller[]>> = {
  'GET /version': WITH_USER,
  'UPGRADE /v3/session': WITH_USER,
  'UPGRADE /v3/watch': WITH_FOLDER,
  'UPGRADE /v3/lease/keepalive': WITH_FOLDER.filter((caller) => caller !== 'readOnlyBinding'),
}

test.each(Object.entries(ROUTE_ROWS))('%s over a binding', (route, row) => {
  const [method = '', url = ''] = route.split(' ')
  const cells = BINDING_CALLERS.map(
    (caller): Cell => ({
      caller,
      transport: 'HTTP',
      run: (world) => overHttp(world, caller, method, url, row.body),
    }),
  )
  return check({ ...row, allowed: BINDING_ROUTES[route] ?? [] }, cells)
})

test('the router serves no method and path without a row', async () => {
  const covered = new Set([
    ...Object.values(RPCS).flatMap(({ paths }) => paths.map((path) => `POST ${path}`)),
    ...Object.keys(ROUTE_ROWS).map((route) => {
      const [method, url = ''] = route.replace('<name>', 'name').split(/[ ?]/)
      return `${method} ${resolveTarget(url, null)?.path}`
    }),
  ])
  const world = await freshWorld(true)
  const missing: string[] = []
  // The empty path is the cluster itself.
  for (const path of [...PATHS, ''])
    for (const method of ['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'UPGRADE']) {
      const isPlainGet = method === 'UPGRADE' && covered.has(`GET ${path}`)
      if (covered.has(`${method} ${path}`) || isPlainGet) continue
      const url = path === '' ? '/clusters/default' : `/members/m1${path}`
      const { status } = await send(world, 'anonymous', method, url)
      if (status !== 405 && status !== 501) missing.push(`${method} ${path}`)
    }
  expect(missing).toEqual([])
})
