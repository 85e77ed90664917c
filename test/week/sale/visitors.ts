/** The sale's buyers and open pages. They use only the app's own routes. */
import type { Prng } from '../../harness/prng.ts'
import { followHall, type Hall } from '../../harness/tickets.ts'
import type { Span } from '../judge.ts'
import { Run } from '../run.ts'
import type { SaleDeployment, Site } from './deployment.ts'
import { HOLD_MS, Judge, type Reservation, SEATS, soldSeats } from './judge.ts'

const ALL_SEATS = Array.from({ length: SEATS }, (_, i) => i + 1)
/** Most buyers compete for this many of the best seats. */
const BEST_SEATS = 20

export class Sale extends Run<SaleDeployment> {
  readonly judge = new Judge(() => this.now())
  readonly counts = { reserved: 0, taken: 0, expired: 0, repeated: 0, reconnects: 0 }
  /** What each open page shows. */
  readonly pages = new Map<string, Hall | undefined>()
  /** Buyers pause at this many sales, so that the stock lasts through all faults. */
  quota = 0
  /** In the final rush, buyers neither pause nor hesitate. */
  isRush = false
  #isSoldOut = false
  #buyers = 0
  readonly #failure = Promise.withResolvers<never>()
  /** Rejects if a hesitant buyer, whom nothing awaits yet, gets an unexpected response. */
  readonly failed = this.#failure.promise

  /** Repeats a request until the response is definite, as the page does. */
  async #send(site: Site, buyer: string, method: string, path: string) {
    return this.until(`a response to ${path} in ${site.region}`, async () => {
      const start = this.now()
      const init = { method, headers: { cookie: `buyer=${buyer}` } }
      const response = await fetch(site.url + path, init).catch(() => undefined)
      const text = (await response?.text().catch(() => undefined))?.trim()
      if (response && ![200, 409, 503].includes(response.status))
        throw new Error(`${path} in ${site.region}: HTTP ${response.status} ${text}`)
      // A proxy in front of the app loses responses too.
      if (text && response?.status !== 503 && Math.random() >= site.errorRate)
        return { text, start, end: this.now() }
      this.counts.repeated++
      return undefined
    })
  }

  async look(site: Site, buyer: string): Promise<Span & { readonly hall: Hall }> {
    const { text, start, end } = await this.#send(site, buyer, 'GET', '/hall')
    const hall = JSON.parse(text)
    this.judge.saw(buyer, hall, start)
    return { hall, start, end }
  }

  /** Sends one new buyer after another. Resolves when the stock is gone and all have left. */
  async keepBuying(site: Site, prng: Prng): Promise<void> {
    const hesitant: Promise<void>[] = []
    while (!this.#isSoldOut) {
      await this.sleep(this.isRush ? 0 : prng.int(600))
      if (!this.isRush && this.judge.sales.size >= this.quota) continue
      const reservation = await this.#reserve(site, this.#pickSeat(prng))
      if (!reservation) continue
      const turn = this.counts.reserved++ % 10
      if (this.isRush || turn > 2) await this.#buy(site, reservation, prng.pick([1, 1, 2]))
      else {
        const visit =
          turn === 2 ? this.#buyLate(site, reservation) : this.#abandon(site, reservation)
        hesitant.push(visit.catch(this.#failure.reject))
      }
    }
    await Promise.all(hesitant)
  }

  #pickSeat(prng: Prng): number {
    const { sales, reservations } = this.judge
    const isHeld = (seat: number) =>
      this.now() < (reservations.get(seat)?.start ?? -Infinity) + HOLD_MS
    const free = ALL_SEATS.filter((seat) => !sales.has(seat) && !isHeld(seat))
    if (free.length === 0 || prng.chance(0.1)) return prng.pick(ALL_SEATS)
    return prng.pick(this.isRush ? free : free.slice(0, BEST_SEATS))
  }

  async #reserve(site: Site, seat: number): Promise<Reservation | undefined> {
    const [buyer, start] = [`${site.region}-${this.#buyers++}`, this.now()]
    const { text, end } = await this.#send(site, buyer, 'POST', `/reserve/${seat}`)
    if (text !== 'Reserved') return void this.counts.taken++
    const reservation = { seat, buyer, start, end }
    this.judge.reserved(reservation)
    return reservation
  }

  async #buy(site: Site, reservation: Reservation, clicks: number): Promise<void> {
    const click = async () => {
      const { text } = await this.#send(site, reservation.buyer, 'POST', `/buy/${reservation.seat}`)
      if (text === 'Bought') this.judge.bought(reservation)
      else if (text === 'Sold out') this.#isSoldOut = true
      else this.judge.ended(reservation)
    }
    await Promise.all(Array.from({ length: clicks }, click))
  }

  /** Races with the expiry. */
  async #buyLate(site: Site, reservation: Reservation): Promise<void> {
    await this.#sleepUntil(reservation.start + HOLD_MS)
    await this.#buy(site, reservation, 1)
  }

  /** Reads the hall from shortly before the reservation is due until it has ended. */
  async #abandon(site: Site, reservation: Reservation): Promise<void> {
    await this.#sleepUntil(reservation.start + HOLD_MS - 1000)
    const reads: Span[] = []
    await this.until(`the end of ${reservation.buyer}'s reservation`, async () => {
      const read = await this.look(site, reservation.buyer)
      if (read.hall.seats[reservation.seat - 1] !== 'reserved') return true
      reads.push(read)
      this.judge.stillReserved(reservation, reads)
      return false
    })
    this.judge.ended(reservation)
    this.counts.expired++
  }

  #sleepUntil(time: number): Promise<void> {
    return this.sleep(Math.max(0, time - this.now()))
  }

  /** Keeps a page open. The proxy never drops a steady page, so no reconnect hides a stuck watch. */
  async keepPageOpen(site: Site, kind: 'steady' | 'dropped' | 'late'): Promise<never> {
    const name = `${site.region}-${kind}-page`
    this.pages.set(name, undefined)
    for (; ; this.counts.reconnects++) {
      const start = this.now()
      const socket = followHall(site.url, name, (hall) => {
        const before = this.pages.get(name)
        this.judge.saw(name, hall, start)
        if (before) this.judge.keeps(name, soldSeats(before), soldSeats(hall))
        this.pages.set(name, hall)
        if (kind === 'dropped' && Math.random() < site.errorRate) socket.close()
      })
      await new Promise((resolve) => socket.addEventListener('close', resolve))
      await this.sleep(1000)
    }
  }

  /** Runs the cron job in competition with the other regions, and reads its result. */
  async keepPublishing(site: Site, prng: Prng): Promise<never> {
    for (let before: number[] = []; ; await this.sleep(prng.int(6000))) {
      await site.runCron().catch((error) => this.log(`cron: ${error}`))
      const list = JSON.parse((await this.#send(site, 'door', 'GET', '/door-list')).text)
      this.judge.keeps('the door list', before, list)
      before = list
    }
  }
}
