import type { WatchOptions } from '../../src/member/index.ts'
import { unframe } from '../../src/proto/frames.ts'
import { writeJSON } from '../../src/proto/json/protojson.ts'
import type { ClusterMember } from '../harness/member.ts'
import { FakeSocket } from './fake.ts'

/** The edge's end of a WebSocket that carries a watch stream of a real member. */
export class WatchSocket extends FakeSocket {
  /** The member's responses so far, as JSON. */
  readonly received: string[] = []
  readonly #member: ClusterMember
  readonly #memberEnd
  readonly #run: () => void
  #isAccepted = false

  /** @param run Lets the members process the messages that were sent to them. */
  constructor(member: ClusterMember, options: WatchOptions, run: () => void) {
    super()
    this.#member = member
    this.#memberEnd = member.watchWith(options)
    this.#run = run
  }

  override accept(): void {
    this.#isAccepted = true
    this.#run()
  }

  override send(data: string | Uint8Array): void {
    super.send(data)
    if (data === 'ping') return
    this.#member.node.event('watch', (member) => member.onSocketMessage(this.#memberEnd, data))
    this.#run()
  }

  override close(): void {
    if (this.closed) return
    super.close()
    this.#memberEnd.close(1000, '')
    this.#member.node.event('watch', (member) => member.onSocketClose(this.#memberEnd))
  }

  /** Breaks the connection for both ends. */
  override disconnect(): void {
    this.close()
    super.disconnect()
  }

  /** Passes the member's pending messages to the edge. */
  deliver(): void {
    if (!this.#isAccepted || this.closed) return
    for (const message of this.#memberEnd.binary.splice(0)) {
      for (const response of unframe(message))
        this.received.push(new TextDecoder().decode(writeJSON('WatchResponse', response)))
      this.receive(message)
    }
    for (const message of this.#memberEnd.received.splice(0)) this.receive(message)
    if (this.#memberEnd.closed !== null) this.disconnect()
  }
}
