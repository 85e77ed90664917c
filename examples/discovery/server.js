/** A server that registers itself in Quorate. Usage: `node server.js NAME [URL]`. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect } from '@quorate/client'

const [name = 'hello', url = 'http://127.0.0.1:2379'] = process.argv.slice(2)
const server = createServer((_, response) => response.end(`${name} from process ${process.pid}\n`))
server.listen(0, '127.0.0.1')
await once(server, 'listening')

const q = connect({ url })
const lease = await q.lease(3)
await q.put(`services/${name}/${process.pid}`, `http://127.0.0.1:${server.address().port}`, {
  lease,
})
console.log(`Registered ${name} (process ${process.pid})`)

// If the lease expires, the gateway stops routing here. Exit so that a supervisor can restart us.
lease.lost.addEventListener('abort', () => process.exit(1))
process.once('SIGINT', () => lease.revoke().finally(() => process.exit()))
