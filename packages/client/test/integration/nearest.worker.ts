/** An app that reports which member serves each kind of call. It never passes a location. */
import { type Binding, connect } from '../../src/index.ts'
import { LeaseGrant, MemberList, Put, Range } from '../../src/rpc.ts'

async function servingMembers(binding: Binding): Promise<object> {
  const q = connect(binding)
  const key = new TextEncoder().encode('k')
  const watcher = await q.watch(key)
  const lease = await q.call(LeaseGrant, { TTL: 600n })
  const post = async (path: string, body: object) => {
    const init = { method: 'POST', body: JSON.stringify(body) }
    return JSON.parse(await (await binding.fetch(`http://quorate/v3/${path}`, init)).text())
  }
  const responses = {
    put: await q.call(Put, { key }),
    get: await q.call(Range, { key }),
    serializable: await q.call(Range, { key, serializable: true }),
    fetch: await post('kv/put', { key: btoa('k') }),
    keepalive: (await post('lease/keepalive', { ID: String(lease.ID) })).result,
    watch: (await watcher.batches()[Symbol.asyncIterator]().next()).value,
  }
  watcher.close()
  const { members } = await q.call(MemberList, {})
  const nameOf = (id: string) => members.find(({ ID }) => ID === BigInt(id))?.name
  return Object.fromEntries(
    Object.entries(responses).map(([call, { header }]) => [call, nameOf(header.member_id)]),
  )
}

export default {
  fetch: async (request: Request, env: Record<string, Binding>) =>
    Response.json(await servingMembers(env[new URL(request.url).pathname.slice(1)] as Binding)),
}
