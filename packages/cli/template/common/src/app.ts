import type { Client } from '@quorate/client'
import { Hono } from 'hono'
import { schema } from './config.ts'
import { page } from './page.ts'

/** Creates the app. `dashboardUrl` is linked from the page during local development. */
export function createApp(q: Client, dashboardUrl?: string) {
  // Requests share this cache. In an outage, it keeps serving the last value.
  const config = q.config('shop/', schema)
  const app = new Hono()

  app.get('/', async (c) => {
    const { sale, discount, banner } = await config.get()
    const { hostname } = new URL(c.req.url)
    const isLocal = ['localhost', '127.0.0.1'].includes(hostname)
    // The dashboard rejects links from another site, so the link must use this page's hostname.
    const link = isLocal ? dashboardUrl?.replace('127.0.0.1', hostname) : undefined
    return c.html(page(banner, sale ? discount : 0, link))
  })

  return app
}
