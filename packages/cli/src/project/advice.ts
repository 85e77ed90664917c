/** The next steps that `quorate init` prints. */
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'

/** Returns the next steps for the project in `dir`, given the packages that it has installed. */
export function nextSteps(dir: string, isEmbedded: boolean): string {
  const { paths } = createRequire(resolve(dir, 'package.json')).resolve
  // `paths` also lists global folders, from which a bundler does not import.
  const folders = paths('quorate')?.filter((path) => path.endsWith('node_modules')) ?? []
  const find = (name: string) => folders.map((path) => join(path, name)).find(existsSync)
  const missing = ['quorate', '@quorate/client'].filter((name) => !find(name))
  const kit = find('@sveltejs/kit/package.json')
  const isKit2 = kit !== undefined && /"version":\s*"2\./.test(readFileSync(kit, 'utf8'))
  const install = `Install ${missing.join(' and ')} (see docs/getting-started/installation.md).\n\n`
  return (missing.length > 0 ? install : '') + (isEmbedded ? EMBEDDED : service(dir, isKit2))
}

const EMBEDDED = `Connect from your Worker:

  import { env } from 'cloudflare:workers'
  import { connect } from '@quorate/client'
  import { createQuorate } from 'quorate'
  import { dashboard } from 'quorate/dashboard'
  const quorate = createQuorate(env, { path: '/quorate', dashboard })
  const q = connect(quorate.binding)

To use the dashboard and this CLI, add this to your fetch handler:

  if (new URL(request.url).pathname.startsWith('/quorate/'))
    return quorate.fetch(request)

With your dev server running, open /quorate/ui on its port, or run:

  quorate --endpoints http://localhost:<port>/quorate ls
`

function service(dir: string, isKit2: boolean): string {
  const uses = (tool: string) =>
    ['js', 'mjs', 'ts', 'mts'].some((type) => existsSync(join(dir, `${tool}.config.${type}`)))
  const [source, env] = uses('next')
    ? ["{ getCloudflareContext } from '@opennextjs/cloudflare'", 'getCloudflareContext().env']
    : isKit2
      ? ["{ getRequestEvent } from '$app/server'", 'getRequestEvent().platform.env']
      : ["{ env } from 'cloudflare:workers'", 'env']
  const run =
    uses('vite') || uses('astro')
      ? "To run it locally, add quorate() from 'quorate/vite' to your Vite plugins."
      : `Run it locally:\n\n  npx quorate dev -- ${uses('next') ? 'next' : 'wrangler'} dev`
  return `Connect from your Worker:

  import ${source}
  import { connect } from '@quorate/client'
  const q = connect(() => ${env}.QUORATE)

In TypeScript, update the type of env with: npx wrangler types

${run}

The binding acts as the cluster user in props.user. To check that user:

  quorate --endpoints <url> --user root doctor
`
}
