import { env } from 'cloudflare:workers'
import { connect, op } from '@quorate/client'
import { Hono } from 'hono'
import { createQuorate } from 'quorate'
import { dashboard } from 'quorate/dashboard'
import seed from '../seed.json' with { type: 'json' }
import { createApp } from './app.ts'
import { schemaJson } from './config.ts'

// The Durable Object class that stores the replicas.
export { QuorateMember } from 'quorate'

const quorate = createQuorate(env, { path: '/quorate', dashboard })
const q = connect(quorate.binding)
const app = new Hono()

// In local development, the first request after a reload publishes the schema. In a new cluster, it
// also imports seed.json.
let needsSetup = env.SEED === 'true'
app.use(async (_, next) => {
  if (needsSetup) {
    const key = '_quorate/schemas/shop/'
    const isNew = (await q.getAll({ prefix: 'shop/' })).revision === 1n
    if ((await q.get(key))?.text() !== schemaJson()) await q.put(key, schemaJson())
    const puts = Object.entries(seed).map(([key, value]) => op.put(key, JSON.stringify(value)))
    if (isNew)
      await q
        .txn()
        .then(...puts)
        .commit()
  }
  needsSetup = false
  await next()
})

app.all('/quorate/*', (c) => quorate.fetch(c.req.raw, c.executionCtx))
app.route('/', createApp(q, '/quorate/ui'))

export default app
