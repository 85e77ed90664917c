/**
 * A Hono app that serves `/<name>/` with the configuration of that name. With `?once`, a new isolate
 * serves the request, and no other. `?mode` overrides the field.
 */
import { env } from 'cloudflare:workers'
import { Hono } from 'hono'
import { withConfig } from '../../../client/src/hono.ts'
import {
  type Binding,
  type ConfigSchema,
  connect,
  defineConfig,
} from '../../../client/src/index.ts'

const { QUORATE, LOADER, CODE } = env as {
  readonly QUORATE: Binding
  readonly LOADER?: WorkerLoader
  /** This Worker, as the JSON of a `WorkerLoaderWorkerCode`. */
  readonly CODE: string
}
const validate = (value: unknown) => ({ value: value as string })
const fields = { mode: { '~standard': { validate } } as ConfigSchema<string> }
const app = new Hono()
let served = 0
/** The users of the requests that have reached their handler. */
const started: unknown[] = []

for (const name of ['breaking', 'harmless', 'counted']) {
  const config = connect(QUORATE).config(
    defineConfig(`shop/${name}/`, { fields, fallback: { mode: 'fallback' } }),
  )
  const middleware = withConfig(config, (c) => c.req.query('user'), { failAfter: 1500 })
  app.get(`/${name}/`, middleware, async (c) => {
    const stored = c.var.config.mode
    const mode = stored === 'fallback' ? stored : (c.req.query('mode') ?? stored)
    started.push(c.req.query('user'))
    if (mode === 'throw') throw new Error('planted bug')
    if (mode === 'hang') await new Promise(() => {})
    if (mode === 'slow') await scheduler.wait(750)
    return c.json({ mode, served: ++served })
  })
}
app.get('/started', (c) => c.json(started))
app.onError((_, c) => c.json({ mode: 'throw' }, 500))

export default {
  fetch(request: Request, _: unknown, ctx: ExecutionContext) {
    if (!LOADER || !new URL(request.url).searchParams.has('once')) return app.fetch(request)
    const isolate = LOADER.get(null, () => ({ ...JSON.parse(CODE), env: { QUORATE } }))
    // A loaded isolate that nothing refers to can be destroyed before its reports are sent.
    ctx.waitUntil(scheduler.wait(20_000).then(() => isolate))
    return isolate.getEntrypoint().fetch(request)
  },
}
