/** An event in virtual time. Events with the same time run in the order they were scheduled. */
export interface ScheduledEvent {
  readonly time: number
  readonly order: number
  fn: (() => void) | null
}

export class Loop {
  /** Milliseconds since the start of the run. */
  now = 0
  /** The number of events run so far. */
  steps = 0
  private order = 0
  private readonly heap: ScheduledEvent[] = []

  at(time: number, fn: () => void): ScheduledEvent {
    const event = { time: Math.max(time, this.now), order: this.order++, fn }
    this.push(event)
    return event
  }

  after(ms: number, fn: () => void): ScheduledEvent {
    return this.at(this.now + ms, fn)
  }

  cancel(event: ScheduledEvent): void {
    event.fn = null
  }

  /** Cancels all scheduled events. */
  clear(): void {
    this.heap.length = 0
  }

  /** Runs events until time `until`, until none are left, or until `stop` returns true. */
  run(until: number, stop?: () => boolean): void {
    for (;;) {
      const next = this.heap[0]
      if (next === undefined || next.time > until) break
      this.pop()
      const fn = next.fn
      if (fn === null) continue
      this.now = next.time
      this.steps++
      fn()
      if (stop?.()) return
    }
    this.now = Math.max(this.now, until)
  }

  private push(item: ScheduledEvent): void {
    const heap = this.heap
    let i = heap.length
    heap.push(item)
    while (i > 0) {
      const parentIndex = (i - 1) >> 1
      const parent = heap[parentIndex] as ScheduledEvent
      if (!before(item, parent)) break
      heap[i] = parent
      i = parentIndex
    }
    heap[i] = item
  }

  private pop(): void {
    const heap = this.heap
    const last = heap.pop()
    if (last === undefined || heap.length === 0) return
    let i = 0
    for (;;) {
      let child = 2 * i + 1
      if (child >= heap.length) break
      if (
        child + 1 < heap.length &&
        before(heap[child + 1] as ScheduledEvent, heap[child] as ScheduledEvent)
      )
        child++
      const smallerChild = heap[child] as ScheduledEvent
      if (!before(smallerChild, last)) break
      heap[i] = smallerChild
      i = child
    }
    heap[i] = last
  }
}

function before(a: ScheduledEvent, b: ScheduledEvent): boolean {
  return a.time < b.time || (a.time === b.time && a.order < b.order)
}
