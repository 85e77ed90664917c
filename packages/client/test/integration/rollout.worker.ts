/** Serves `/<name>?user=<id>` with the configuration `shop/<name>/`, and a client per request. */
import { env } from 'cloudflare:workers'
import { type Binding, type ConfigSchema, connect, defineConfig } from '../../src/index.ts'

const { QUORATE } = env as { readonly QUORATE: Binding }
const entries: ConfigSchema = { '~standard': { validate: (value) => ({ value }) } }
const q = connect(QUORATE)
const configs = new Map(
  ['breaking', 'harmless', 'legacy', 'killed'].map((name) => {
    const definition = defineConfig(`shop/${name}/`, { entries, fallback: {} })
    return [`/${name}`, { definition, config: q.config(definition) }]
  }),
)

export default {
  fetch(request: Request) {
    const { pathname, searchParams } = new URL(request.url)
    const { config, definition } = configs.get(pathname) ?? {}
    if (!config || !definition) return new Response(null, { status: 404 })
    return config.run(searchParams.get('user'), async (values, { isTrial }) => {
      if (isTrial && searchParams.has('exit')) Object(globalThis).process.exit(1)
      await scheduler.wait(1)
      const { mode = 'none' } = await connect(QUORATE).config(definition).get()
      const clone = searchParams.has('clone') ? structuredClone(values) : undefined
      return Response.json({ isTrial, mode, clone }, { status: mode === 'broken' ? 500 : 200 })
    })
  },
}
