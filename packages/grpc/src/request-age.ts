/** Guards when a request was first sent: a write that is sent again says how old it is. */
export class RequestAge {
  /**
   * By two clocks, since too low an age can have a write done twice: the time of day may be set
   * back, and the monotonic clock stands still while the machine sleeps. Null: it was not sent.
   */
  #first: { readonly wall: number; readonly monotonic: number } | null = null

  /** The request is sent now. Returns milliseconds since its first try; 0: this is the first. */
  onSend(): number {
    const [wall, monotonic] = [Date.now(), performance.now()]
    const first = this.#first
    this.#first ??= { wall, monotonic }
    if (first === null) return 0
    return Math.max(1, wall - first.wall, Math.ceil(monotonic - first.monotonic))
  }
}
