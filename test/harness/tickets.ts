/** Builds examples/tickets for Miniflare, with the settings in its wrangler.toml. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { parse } from 'smol-toml'
import { WORKER_BUILD_OPTIONS } from '../../packages/server/src/runtime/bundle.ts'
import { root } from './processes.ts'

export const APP = 'examples/tickets/index.ts'
export const WRANGLER = parse(
  readFileSync(join(root, APP, '../wrangler.toml'), 'utf8'),
) as unknown as {
  compatibility_date: string
  vars: Record<'SEATS' | 'TICKETS' | 'HOLD_SECONDS', number>
  services: [{ binding: string; entrypoint: string; props: { user: string } }]
}

/** What a page shows. Seat 1 has index 0. */
export interface Hall {
  readonly left: number
  readonly seats: readonly ('free' | 'held' | 'sold' | 'reserved' | 'bought')[]
}

/** A change to a source file of the app or the client. */
export interface Edit {
  readonly file: string
  readonly from: string
  readonly to: string
}

/** Returns a function that configures the app as the Worker `name`, with a binding to `service`. */
export async function buildTickets(vars: Partial<typeof WRANGLER.vars>, edit?: Edit) {
  const { outputFiles } = await build({
    ...WORKER_BUILD_OPTIONS,
    conditions: ['@quorate/source', ...WORKER_BUILD_OPTIONS.conditions],
    entryPoints: [join(root, APP)],
    plugins: edit ? [editing(edit)] : [],
    write: false,
  })
  const modules = { 'worker.mjs': { type: 'esm', contents: outputFiles[0]?.text } }
  const manifest = { mainModule: 'worker.mjs', modulesRoot: '/', modules }
  const [{ binding, entrypoint: exportName, props }] = WRANGLER.services
  const variables = Object.entries({ ...WRANGLER.vars, ...vars })
  return (name: string, service: string) => {
    const env = {
      ...Object.fromEntries(variables.map(([key, value]) => [key, { type: 'json', value }])),
      [binding]: { type: 'worker', worker: service, exportName, props },
    }
    return { config: { name, compatibilityDate: WRANGLER.compatibility_date, manifest, env } }
  }
}

function editing({ file, from, to }: Edit): Plugin {
  const source = readFileSync(join(root, file), 'utf8')
  if (!source.includes(from)) throw new Error(`${file} no longer contains: ${from}`)
  const edited = { contents: source.replace(from, to), loader: 'ts' } as const
  return { name: 'edit', setup: ({ onLoad }) => onLoad({ filter: RegExp(file) }, () => edited) }
}

/** Opens the WebSocket that the page opens. */
export function followHall(url: string, buyer: string, onHall: (hall: Hall) => void): WebSocket {
  const headers = { cookie: `buyer=${buyer}` }
  const socket = new WebSocket(`${url.replace('http', 'ws')}/hall`, { headers } as never)
  socket.onmessage = ({ data }) => onHall(JSON.parse(data))
  return socket
}
