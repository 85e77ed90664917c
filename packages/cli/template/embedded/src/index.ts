import { env } from 'cloudflare:workers'
import { connect, op } from '@quorate/client'
import { Hono } from 'hono'
import { createQuorate } from 'quorate'
import { dashboard } from 'quorate/dashboard'
import seed from '../seed.json' with { type: 'json' }
import { createApp } from './app.ts'

// The Durable Object class that stores the replicas.
export { QuorateMember } from 'quorate'

const quorate = createQuorate(env, { path: '/quorate', dashboard })
const q = connect(quorate.binding)
const app = new Hono()

// In local development, the first request imports seed.json into a new cluster.
let needsSeed = env.SEED === 'true'
app.use(async (_, next) => {
  if (needsSeed && (await q.getAll({ prefix: 'shop/' })).revision === 1n) {
    const puts = Object.entries(seed).map(([key, value]) =>
      op.put(key, typeof value === 'string' ? value : JSON.stringify(value)),
    )
    await q
      .txn()
      .then(...puts)
      .commit()
  }
  needsSeed = false
  await next()
})

app.all('/quorate/*', (c) => quorate.fetch(c.req.raw))
app.route('/', createApp(q, '/quorate/ui'))

export default app
