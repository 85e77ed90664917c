import type { ConfigValue } from '@quorate/client'
import { html } from 'hono/html'
import type { shop } from '../quorate.config.ts'

const PRODUCTS = [
  { name: 'Espresso', price: 3 },
  { name: 'Flat white', price: 4.5 },
  { name: 'Cold brew', price: 5 },
]

/** Renders the shop. With `dashboardUrl`, the page updates itself. */
export function page(config: ConfigValue<typeof shop>, dashboardUrl?: string) {
  const { banner, checkout, currency } = config
  const discount = config.sale ? config.discount : 0
  const { format } = new Intl.NumberFormat('en', { style: 'currency', currency })
  const rows = PRODUCTS.map(
    ({ name, price }) => html`<li>
      <span>${name}</span>
      ${discount > 0 && html`<s>${format(price)}</s>`}
      <b>${format(price * (1 - discount / 100))}</b>
    </li>`,
  )
  return html`<!doctype html>
    <html lang="en">
      <meta charset="utf-8" />
      <meta name="viewport" content="width=device-width, initial-scale=1" />
      <title>Quorum Coffee</title>
      <link rel="icon" href="data:," />
      ${STYLE}
      <main>
        <h1>Quorum Coffee</h1>
        <p class="${discount > 0 ? 'sale' : ''}">
          ${discount > 0 ? `${banner}: ${discount}% off everything` : 'Regular prices'}
        </p>
        <ul>${rows}</ul>
        <p>${checkout ? 'Open for orders' : 'Orders are paused'}</p>
      </main>
      ${dashboardUrl && developmentFooter(dashboardUrl)}
    </html>`
}

function developmentFooter(dashboardUrl: string) {
  return html`<footer>
      Turn on the sale in the
      <a href="${dashboardUrl}" target="_blank">dashboard</a>.
    </footer>
    <script type="module">
      for (;;) {
        await new Promise((resolve) => setTimeout(resolve, 2000))
        if (document.hidden) continue
        const text = await fetch('/').then((response) => response.text()).catch(() => '')
        const next = new DOMParser().parseFromString(text, 'text/html').querySelector('main')
        const current = document.querySelector('main')
        if (next && !next.isEqualNode(current)) current.replaceWith(next)
      }
    </script>`
}

const STYLE = html`<style>
  :root { color-scheme: light dark; font: 17px/1.5 system-ui, sans-serif; }
  body { max-width: 26rem; margin: 14vh auto; padding: 0 1rem; background: light-dark(#f6f3ee, #161412); }
  main { padding: 2rem; border-radius: 1rem; background: light-dark(#fff, #24211e); box-shadow: 0 8px 32px #0002; }
  h1 { margin: 0; font-size: 1.6rem; letter-spacing: -0.02em; }
  p { padding: 0.6rem 1rem; border-radius: 0.5rem; background: #8882; }
  ul + p { margin-bottom: 0; text-align: center; }
  .sale { background: #c2410c; color: #fff; font-weight: 600; }
  ul { margin: 0; padding: 0; }
  li { display: flex; gap: 0.75rem; padding: 0.75rem 0; font-variant-numeric: tabular-nums; }
  li + li { border-top: 1px solid #8883; }
  li span { flex: 1; }
  s, footer { color: light-dark(#666, #aaa); }
  footer { margin-top: 1.5rem; font-size: 0.9rem; text-align: center; }
</style>`
