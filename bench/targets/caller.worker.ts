/**
 * An application Worker that calls a cluster over any transport. A request such as
 * `/?way=binding&operation=get&count=1000&outstanding=64` returns once all calls have completed. A
 * Worker's clock advances only on I/O, so the caller must measure the time.
 */
import { env } from 'cloudflare:workers'
import { type Binding, type Client, connect } from '../../packages/client/src/index.ts'
import { createQuorate } from '../../src/worker/embedded.ts'

export { QuorateMember } from '../../src/worker/embedded.ts'

type Bindings = Parameters<typeof createQuorate>[0] & { readonly QUORATE: Binding }
type Call = (key: string) => Promise<unknown>

const bindings = env as unknown as Bindings
const clients = new Map<string, Client>()

/** A client factory for each transport. */
const clientFactories: Readonly<Record<string, (url: string) => Client>> = {
  url: (url) => connect({ url }),
  binding: () => connect(bindings.QUORATE),
  embedded: () => connect(createQuorate(bindings).binding),
}

function getClient(transport: string, url: string): Client {
  const client = clients.get(transport) ?? clientFactories[transport]?.(url)
  if (client === undefined) throw new Error(`unknown transport ${transport}`)
  clients.set(transport, client)
  return client
}

/** Returns a call that uses the JSON API directly. */
function jsonCall(url: string, operation: string): Call {
  return async (key) => {
    const get = operation === 'get'
    const response = await fetch(`${url}/v3/kv/${get ? 'range' : 'put'}`, {
      method: 'POST',
      body: JSON.stringify(get ? { key: btoa(key) } : { key: btoa(key), value: btoa('value') }),
    })
    if (!response.ok) throw new Error(await response.text())
    return response.json()
  }
}

async function clientCall(client: Client, operation: string): Promise<Call> {
  if (operation === 'get') return async (key) => client.get(key)
  if (operation === 'put') return (key) => client.put(key, 'value')
  // Put a key and wait for its watch event.
  const { revision } = await client.put('event', '')
  const watch = client.watch('event', { startRevision: revision + 1n })[Symbol.asyncIterator]()
  return async () => {
    await client.put('event', '')
    await watch.next()
  }
}

export default {
  async fetch(request) {
    const query = new URL(request.url).searchParams
    const param = (name: string) => query.get(name) ?? ''
    const [transport, url, operation] = [param('way'), param('url'), param('operation')]
    const call =
      transport === 'json'
        ? jsonCall(url, operation)
        : await clientCall(getClient(transport, url), operation)
    let remaining = Number(param('count'))
    const loop = async (): Promise<void> => {
      while (remaining > 0) await call(`key/${remaining-- % 1000}`)
    }
    await Promise.all(Array.from({ length: Number(param('outstanding')) }, loop))
    return new Response('done')
  },
} satisfies ExportedHandler
