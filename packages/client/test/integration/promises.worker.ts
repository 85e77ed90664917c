/** An app that runs the cases of promises.ts over its service binding. */
import { type Binding, type ConnectOptions, connect, type Mirror } from '../../src/index.ts'
import { Network } from './network.ts'
import { runCase } from './promises.ts'

function NoWebSocket(): never {
  throw new Error('no WebSocket')
}

let mirror: Mirror | undefined

async function handle(request: Request, binding: Binding): Promise<unknown> {
  const { name, root } = await request.json<{ name: string; root: ConnectOptions }>()
  if (request.url.endsWith('/mirror')) {
    // In a local workerd, an open WebSocket keeps its request alive without a time limit.
    mirror ??= await connect({ ...root, WebSocket: NoWebSocket as never }).mirror('none/')
    return mirror.size
  }
  const network = new Network()
  const q = connect(network.wrap(binding), { timeout: root.timeout })
  return runCase(name, q, network, connect(root))
}

export default {
  fetch: async (request: Request, env: { QUORATE: Binding }) =>
    Response.json(await handle(request, env.QUORATE).catch(String)),
}
