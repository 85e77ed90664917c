// A webhook for trying the example. It prints each event.
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

createServer(async (request, response) => {
  console.log(await text(request))
  response.end()
}).listen(8788, '127.0.0.1')
