/**
 * A watch stream inside a session. It has the same interface as a protobuf watch socket that
 * connects directly to a member.
 */
import { Code } from '../../../src/errors/index.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { frame, unframe } from '../../../src/proto/frames.ts'
import { violated } from '../../harness/faults.ts'
import type { SocketClient, SocketOptions } from '../sockets.ts'
import type { CallResponse, Connection } from './connection.ts'

/**
 * The codes that may end a stream. NotFound means that the session is bound to an unknown member.
 */
const EXPECTED: readonly number[] = [Code.Unavailable, Code.ResourceExhausted, Code.NotFound]

export class SessionWatchStream {
  /** Always null, because the edge chooses the member. */
  readonly node = null
  readonly options: SocketOptions
  private readonly connection: Connection
  private readonly client: SocketClient
  private readonly id: number
  /**
   * Response parts that the client has not read yet. They are not acknowledged, which lets the flow
   * control window fill up.
   */
  private readonly unread: (CallResponse | null)[] = []
  private chunks: Uint8Array[] = []
  private isClosed = false

  constructor(connection: Connection, requireLeader: boolean, client: SocketClient) {
    this.connection = connection
    this.client = client
    this.options = { requireLeader, encoding: 'protobuf', acks: false }
    const call = { method: RPCS.Watch.id, requireLeader }
    this.id = connection.call(call, (response) => {
      this.unread.push(response)
      this.pump()
    })
  }

  send(frames: string | Uint8Array): void {
    for (const request of unframe(Buffer.from(frames)))
      this.connection.request({ call: this.id, request })
  }

  disconnect(): void {
    this.isClosed = true
    this.connection.cancel(this.id)
  }

  /** Delivers buffered responses while the client is reading. */
  pump(): void {
    while (!this.isClosed && this.client.reading) {
      const response = this.unread.shift()
      if (response === undefined) return
      if (response?.partial || response?.more) this.onPart(response)
      else this.onEnd(response)
    }
  }

  private onPart({ message, partial }: CallResponse): void {
    if (message) this.chunks.push(message)
    this.connection.acknowledge(this.id, message?.length ?? 0)
    if (partial) return
    const response = Buffer.concat(this.chunks)
    this.chunks = []
    this.client.onMessage(frame(response))
  }

  private onEnd(response: CallResponse | null): void {
    this.isClosed = true
    if (response !== null && !EXPECTED.includes(response.code ?? Code.OK))
      violated(`a watch stream in a session ended with code ${response.code}: ${response.text}`)
    this.client.onClose(response?.text ?? 'connection cut')
  }
}
