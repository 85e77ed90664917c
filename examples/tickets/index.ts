/** Sells a limited stock of tickets for numbered seats. Every request is safe to repeat. */
import { env } from 'cloudflare:workers'
import { type Binding, connect, type Entry, op, QuorateError } from '@quorate/client'

type Env = { QUORATE: Binding; SEATS: number; TICKETS: number; HOLD_SECONDS: number }
const { QUORATE, SEATS, TICKETS, HOLD_SECONDS } = env as Env
const q = connect(QUORATE, { prefix: 'tickets/' })
const reply = (status: number, text: string) => new Response(`${text}\n`, { status })

/** A seat's key holds its buyer. It has a lease while it is reserved, and none once it is sold. */
function stateOf(seat: Entry | null | undefined, buyer: string) {
  if (!seat) return 'free'
  if (seat.text() === buyer) return seat.lease ? 'reserved' : 'bought'
  return seat.lease ? 'held' : 'sold'
}

async function reserve(key: string, buyer: string) {
  const { succeeded, results } = await q
    .txn()
    .if(op.compare(key, 'version', '==', 0))
    .then(op.put(key, buyer, { ttl: HOLD_SECONDS }))
    .else(op.get(key))
    .commit()
  if (succeeded || results[0]?.text() === buyer) return reply(200, 'Reserved')
  return reply(409, 'Taken')
}

/** Only a purchase takes from the stock, so an expired reservation has nothing to give back. */
async function buy(key: string, buyer: string) {
  const { succeeded, results } = await q
    .txn()
    .if([op.compare(key, 'value', '==', buyer), op.compare(key, 'lease', '!=', 0)])
    .then(op.put(key, buyer), op.increment('hall/sold', 1, { max: TICKETS }))
    .else(op.get(key))
    .commit()
  if (succeeded || stateOf(results[0], buyer) === 'bought') return reply(200, 'Bought')
  return reply(409, 'Not reserved')
}

/** Returns what a buyer may see, which excludes the IDs of other buyers. */
function view(entries: Iterable<Entry>, buyer: string) {
  const hall = new Map([...entries].map((entry) => [entry.key, entry]))
  const seats = Array.from({ length: SEATS }, (_, i) => stateOf(hall.get(`hall/${i + 1}`), buyer))
  return { left: TICKETS - Number(hall.get('hall/sold')?.text() ?? 0), seats }
}

/** Sends the hall now and after each change. A mirror's watch survives outages and compactions. */
async function live(buyer: string) {
  const { 0: page, 1: socket } = new WebSocketPair()
  const hall = await q.mirror('hall/', {
    onChange: () => socket.send(JSON.stringify(view(hall, buyer))),
    signal: AbortSignal.timeout(600_000), // The page reconnects, with a new subrequest limit.
  })
  socket.accept()
  socket.addEventListener('close', () => hall.close())
  hall.ended.addEventListener('abort', () => socket.close())
  return new Response(null, { status: 101, webSocket: page })
}

/** Without the lock and its guard, a slow run could replace a newer list with its older one. */
async function publishDoorList() {
  await using lock = await q.tryLock('locks/door-list')
  if (lock === null) return
  const { seats } = view(await q.getAll({ prefix: 'hall/' }), '')
  const sold = seats.flatMap((state, i) => (state === 'sold' ? [i + 1] : []))
  await q.put('door-list', JSON.stringify(sold), { if: lock.guard() })
}

async function route({ method, url, headers }: Request) {
  const path = new URL(url).pathname
  if (path === '/door-list') return Response.json((await q.get('door-list').json()) ?? [])
  // The page picks a secret ID. Use your own login instead before you deploy this Worker.
  const buyer = /(?:^|; )buyer=([\w-]{1,64})(?:;|$)/.exec(headers.get('cookie') ?? '')?.[1]
  if (!buyer) return reply(401, 'No buyer')
  if (path === '/hall' && headers.get('upgrade') === 'websocket') return live(buyer)
  if (path === '/hall') return Response.json(view(await q.getAll({ prefix: 'hall/' }), buyer))
  const [, action, seat] = /^\/(reserve|buy)\/([1-9]\d*)$/.exec(path) ?? []
  if (method !== 'POST' || !seat || Number(seat) > SEATS) return reply(404, 'Not found')
  return (action === 'buy' ? buy : reserve)(`hall/${seat}`, buyer)
}

function onError(error: unknown) {
  if (!(error instanceof QuorateError)) throw error
  if (error.reason === 'counterOutOfBounds') return reply(409, 'Sold out')
  console.error(error)
  return reply(503, 'Try again') // The write may have been applied. A repeat finds out.
}

export default {
  fetch: (request: Request) => route(request).catch(onError),
  scheduled: publishDoorList,
}
