import type { Client } from '@quorate/client'
import { withConfig } from '@quorate/client/hono'
import { type Context, Hono } from 'hono'
import { getCookie } from 'hono/cookie'
import { shop } from '../quorate.config.ts'
import { page } from './page.ts'

/** Creates the app. `dashboardUrl` is linked from the page during local development. */
export function createApp(q: Client, dashboardUrl?: string) {
  // Requests share this cache. In an outage, it serves the last value, or else the fallback.
  const config = q.config(shop)
  // During a rollout, this ID decides who gets the change. If users log in, use the session's ID.
  const userOf = (c: Context) => getCookie(c, 'user') ?? c.req.header('cf-connecting-ip')
  // Rollouts (experimental) compare users with and without the change on the routes below.
  const app = new Hono().use(withConfig(config, userOf))

  app.get('/', (c) => {
    const { hostname } = new URL(c.req.url)
    const isLocal = ['localhost', '127.0.0.1'].includes(hostname)
    // The dashboard rejects links from another site, so the link must use this page's hostname.
    const link = isLocal ? dashboardUrl?.replace('127.0.0.1', hostname) : undefined
    return c.html(page(c.var.config, link))
  })

  return app
}
