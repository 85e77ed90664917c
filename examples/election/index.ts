/** Elects one Durable Object to process jobs. Another takes over if the leader crashes. */
import { DurableObject, env } from 'cloudflare:workers'
import { type Binding, connect } from '@quorate/client'

interface Env {
  readonly QUORATE: Binding
  readonly CANDIDATES: DurableObjectNamespace<Candidate>
}
const { QUORATE, CANDIDATES } = env as Env
const q = connect(QUORATE)
const election = q.election('jobs-leader')

export class Candidate extends DurableObject {
  #running = false

  /** Joins the election. The alarm rejoins it if this object is evicted. */
  async start(): Promise<void> {
    await this.ctx.storage.setAlarm(Date.now() + 10_000)
    if (this.#running) return
    this.#running = true
    this.ctx.waitUntil(this.#run().finally(() => (this.#running = false)))
  }

  override alarm(): Promise<void> {
    return this.start()
  }

  async crash(): Promise<void> {
    await this.ctx.storage.deleteAlarm()
    this.ctx.abort('simulated crash')
  }

  async #run(): Promise<void> {
    await using leadership = await election.campaign(this.ctx.id.name, { ttl: 3 })
    while (!leadership.lost.aborted) {
      const done = Number((await q.get('jobs-done').text()) ?? 0)
      // The cluster rejects this write if another candidate has taken over.
      await q.put('jobs-done', String(done + 1), { if: leadership.guard() })
      await scheduler.wait(1000)
    }
  }
}

export default {
  async fetch(request: Request): Promise<Response> {
    const name = new URL(request.url).pathname.slice(1)
    if (name !== '' && request.method === 'POST') await CANDIDATES.getByName(name).start()
    if (name !== '' && request.method === 'DELETE')
      await CANDIDATES.getByName(name)
        .crash()
        .catch(() => {}) // The object aborts before it can respond.
    const [leader, done] = await Promise.all([election.leader(), q.get('jobs-done').text()])
    return new Response(`Leader: ${leader?.text() ?? 'none'}, jobs done: ${done ?? 0}\n`)
  },
}
