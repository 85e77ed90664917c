// A slow billing service for trying the example. Every request creates a new invoice.
import { createServer } from 'node:http'

let count = 0
createServer((request, response) => {
  const invoice = ++count
  console.log(`Creating invoice ${invoice} for ${request.headers['idempotency-key']}`)
  setTimeout(() => response.end(JSON.stringify({ invoice })), 2000)
}).listen(8788, '127.0.0.1')
