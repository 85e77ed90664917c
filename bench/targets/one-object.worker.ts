/** Passes each request to one plain Durable Object, as unbatched.worker.ts does to a member. */
export { BareObject as QuorateMember } from './bare.worker.ts'

export default {
  async fetch(request, env) {
    const init = { method: 'POST', body: await request.text() }
    if (init.body === '') return new Response()
    const response = await env.MEMBERS.getByName('one').fetch(request.url, init)
    return new Response(await response.arrayBuffer(), { status: response.status })
  },
} satisfies ExportedHandler<{ readonly MEMBERS: DurableObjectNamespace }>
