import type { Client } from '@quorate/client'
import { Hono } from 'hono'
import { shop } from '../quorate.config.ts'
import { page } from './page.ts'

/** Creates the app. `dashboardUrl` is linked from the page during local development. */
export function createApp(q: Client, dashboardUrl?: string) {
  // Requests share this cache. In an outage, it serves the last value, or else the fallback.
  const config = q.config(shop)
  const app = new Hono()

  app.get('/', async (c) => {
    const { hostname } = new URL(c.req.url)
    const isLocal = ['localhost', '127.0.0.1'].includes(hostname)
    // The dashboard rejects links from another site, so the link must use this page's hostname.
    const link = isLocal ? dashboardUrl?.replace('127.0.0.1', hostname) : undefined
    return c.html(page(await config.get(), link))
  })

  return app
}
