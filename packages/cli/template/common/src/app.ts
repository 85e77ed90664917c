import type { Client } from '@quorate/client'
import { withConfig } from '@quorate/client/hono'
import { Hono } from 'hono'
import { getCookie } from 'hono/cookie'
import { schema } from './config.ts'
import { page } from './page.ts'

/** Creates the app. `dashboardUrl` is linked from the page during local development. */
export function createApp(q: Client, dashboardUrl?: string) {
  // Requests share this cache. In an outage, it keeps serving the last value.
  const config = q.config('shop/', schema)
  // During a rollout, a user's ID decides who gets the change. Without one, it is random.
  const app = new Hono().use(withConfig(config, (c) => getCookie(c, 'user')))

  app.get('/', (c) => {
    const { sale, discount, banner, currency } = c.var.config
    const { hostname } = new URL(c.req.url)
    const isLocal = ['localhost', '127.0.0.1'].includes(hostname)
    // The dashboard rejects links from another site, so the link must use this page's hostname.
    const link = isLocal ? dashboardUrl?.replace('127.0.0.1', hostname) : undefined
    return c.html(page(banner, sale ? discount : 0, currency, link))
  })

  return app
}
