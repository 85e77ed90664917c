/** An app that reaches Quorate through a service binding. Responds with what its watch received. */
import { type Binding, connect } from '../../packages/client/src/index.ts'

interface Env {
  readonly QUORATE: Binding
}

export default {
  async fetch(_: Request, env: Env): Promise<Response> {
    const q = connect(env.QUORATE)
    const watcher = await q.watch('flag')
    await q.put('flag', 'on')
    const read = await q.get('flag').text()
    for await (const { entry } of watcher) return Response.json({ read, watched: entry?.text() })
    return new Response('the watch ended without an event', { status: 500 })
  },
}
