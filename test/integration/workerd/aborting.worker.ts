/**
 * The real Worker, except that one member occasionally aborts in the middle of its work: just
 * before or after a randomly chosen call to its `Ports`. Inside a transaction, half of the faults
 * are thrown errors instead, as a bug would cause. Each fault is logged, so that the test can count
 * them.
 */

import { QuorateMember as Member } from '../../../src/durable/index.ts'
import type { Ports } from '../../../src/ports.ts'
import worker, { type Env } from '../../../src/worker/index.ts'
import { Prng } from '../../harness/prng.ts'

let faultsStopped = false
let prng: Prng | undefined

/** `/seed?N` starts the faults, and `/calm` stops them. All other paths go to the Worker. */
export default {
  fetch(request, env, ctx) {
    const { pathname, search } = new URL(request.url)
    if (pathname === '/seed') prng = new Prng(BigInt(search.slice(1)), 'aborts')
    else if (pathname === '/calm') faultsStopped = true
    else return worker.fetch(request, env, ctx)
    return new Response()
  },
} satisfies ExportedHandler<Env>

const VICTIM = 'default/m1'
/**
 * Each incarnation runs undisturbed for `QUIET_MS`, then fails within `CALLS` calls to its ports.
 */
const QUIET_MS = 150
const CALLS = 400

export class QuorateMember extends Member {
  protected override ports(object: string): Ports {
    const ports = super.ports(object)
    const random = prng
    if (object !== VICTIM || random === undefined) return ports
    const startedAt = Date.now()
    let callsLeft = Math.ceil(random.float() * CALLS)
    let writing = false
    const maybeFail = (where: string): void => {
      if (faultsStopped || Date.now() - startedAt < QUIET_MS || --callsLeft !== 0) return
      const throws = writing && random.chance(0.5)
      console.log(JSON.stringify({ event: throws ? 'throwing' : 'aborting', where }))
      if (throws) throw new Error('injected fault')
      this.ctx.abort('injected fault')
    }
    const withFaults =
      <A extends unknown[], R>(where: string, call: (...args: A) => R) =>
      (...args: A): R => {
        maybeFail(`before ${where}`)
        const result = call(...args)
        maybeFail(`after ${where}`)
        return result
      }
    const { sql, transport, clock, alarm } = ports
    return {
      ...ports,
      sql: {
        query: withFaults('query', (text, ...bindings) => sql.query(text, ...bindings)),
        run: withFaults('run', (text, ...bindings) => sql.run(text, ...bindings)),
        transaction: (fn) => {
          maybeFail('before transaction')
          const result = sql.transaction(() => {
            writing = true
            try {
              const inner = fn()
              maybeFail('before commit')
              return inner
            } finally {
              writing = false
            }
          })
          maybeFail('after commit')
          return result
        },
        get size() {
          return sql.size
        },
        rows: sql.rows,
      },
      transport: {
        request: withFaults('request', (...args) => transport.request(...args)),
        stream: withFaults('stream', (to, events, openTimeoutMs) => {
          const stream = transport.stream(to, events, openTimeoutMs)
          return {
            send: withFaults('send', (body) => stream.send(body)),
            get buffered() {
              return stream.buffered
            },
            close: (reason) => stream.close(reason),
          }
        }),
      },
      clock: {
        now: () => clock.now(),
        setTimer: withFaults('setTimer', (ms, fn) => clock.setTimer(ms, fn)),
        clearTimer: (timer) => clock.clearTimer(timer),
      },
      alarm: {
        get: () => alarm.get(),
        set: withFaults('alarm', (at) => alarm.set(at)),
        clear: () => alarm.clear(),
      },
    }
  }
}
