/**
 * The same app on one Durable Object, with the commit time and cold start of strict mode. Each
 * operation runs inside the object, so it takes one call and needs no lock.
 */
import { DurableObject } from 'cloudflare:workers'
import { PRODUCTION_RULES } from '../../../packages/server/src/cluster/rules.ts'
import type { Operation } from './protocol.ts'

interface Env {
  readonly STORE: DurableObjectNamespace
  readonly ONE_WAY_MS: string
}

export class Store extends DurableObject {
  constructor(ctx: DurableObjectState, env: Env) {
    super(ctx, env)
    void ctx.blockConcurrencyWhile(() => scheduler.wait(PRODUCTION_RULES.coldStartMs))
  }

  override async fetch(request: Request): Promise<Response> {
    const operation = new URL(request.url).pathname.slice(1) as Operation
    const { key } = await request.json<{ key: string }>()
    const { kv } = this.ctx.storage
    const read = (name: string) => Number(kv.get(name) ?? 0)
    if (operation === 'get') return Response.json(read(key))
    if (operation === 'updateTwo') kv.put(`${key}-other`, read(`${key}-other`) + 1)
    const value = operation === 'put' ? 1 : read(key) + 1
    kv.put(key, value)
    await scheduler.wait(PRODUCTION_RULES.commitMs)
    return Response.json(value)
  }
}

export default {
  async fetch(request, { STORE, ONE_WAY_MS }) {
    await scheduler.wait(Number(ONE_WAY_MS))
    const response = await STORE.getByName('store').fetch(request)
    await scheduler.wait(Number(ONE_WAY_MS))
    return response
  },
} satisfies ExportedHandler<Env>
