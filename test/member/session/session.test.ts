/** Sessions that end in the member: what outlives its memory, and a client that takes its time. */
import { describe, expect, it } from 'vitest'
import { quorate } from '../../../packages/grpc/src/generated/session.js'
import { SESSION_BUFFER_BYTES, SESSION_STALL_MS } from '../../../src/limits.ts'
import { Sessions } from '../../../src/member/session/sessions.ts'
import { Room } from '../../../src/member/turn/answer-room.ts'
import { quorate as members } from '../../../src/proto/generated/member.js'
import { Method } from '../../../src/proto/session.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { FakeSocket } from '../../harness/sockets.ts'
import { etcd } from '../../proto/generated/etcd.js'

const { ClientMessage, ServerMessage } = quorate.session
type Answer = quorate.session.Answer.$Properties

/** The client's end. */
class Client extends FakeSocket {
  readonly answers: Answer[] = []
  messages = 0
  reads = true
  #untaken: Uint8Array[] = []
  readonly #member: ClusterMember

  constructor(member: ClusterMember, who = {}) {
    super()
    this.#member = member
    member.sockets.all.add(this)
    member.instance.sessions.open(this, who)
  }

  override send(data: string | Uint8Array): void {
    if (this.closed !== null || typeof data === 'string') return
    this.#untaken.push(data)
    if (this.reads) this.read()
  }

  /** Takes what has come. */
  read(): void {
    for (const data of this.#untaken.splice(0)) {
      this.messages++
      this.answers.push(...ServerMessage.decode(data).answers)
    }
  }

  override get buffered(): number {
    return this.#untaken.reduce((sum, data) => sum + data.length, 0)
  }

  say(message: quorate.session.ClientMessage.$Properties): void {
    this.#member.instance.onSocketMessage(this, ClientMessage.encode(message).finish())
  }

  /** The whole message of a call, where it was answered to the end. */
  whole(call: number): Uint8Array | null {
    const own = this.answers.filter((answer) => answer.call === call)
    const last = own.at(-1)
    if (last === undefined || last.partial || last.more) return null
    return new Uint8Array(Buffer.concat(own.map(({ message }) => message ?? new Uint8Array(0))))
  }
}

const put = (key: string, value = 'v') =>
  etcd.PutRequest.encode({ key: Buffer.from(key), value: Buffer.from(value) }).finish()
const range = (key: string, end = '') =>
  etcd.RangeRequest.encode({ key: Buffer.from(key), rangeEnd: Buffer.from(end) }).finish()

function busy(m1: ClusterMember): Client {
  const client = new Client(m1)
  const request = range('a')
  client.say({ calls: [{ id: 1, method: Method.KV_RANGE, request, minRevision: 1_000_000 }] })
  return client
}

describe('a session at one member', () => {
  it('takes the calls of one message in one turn, and answers them in one message', () => {
    const cluster = Cluster.single()
    const { m1 } = cluster
    const client = new Client(m1)
    const before = client.messages
    client.say({
      calls: Array.from({ length: 20 }, (_, i) => ({
        id: i + 1,
        method: Method.KV_PUT,
        request: put(`k${i}`),
      })),
    })
    cluster.run(100)
    expect(client.answers.map(({ call, code }) => [call, code])).toEqual(
      Array.from({ length: 20 }, (_, i) => [i + 1, 0]),
    )
    expect(client.messages - before).toBe(1)
  })

  it('outlives the memory of its member, with who has opened it', () => {
    const cluster = Cluster.single()
    const { m1 } = cluster
    const client = new Client(m1, { closed: true })
    m1.restart()
    client.say({ calls: [{ id: 1, method: Method.KV_RANGE, request: range('a') }] })
    cluster.run(3000)
    expect(client.closed).toBeNull()
    // Auth is off here, and a closed deployment lets nobody in by that.
    expect(client.answers).toMatchObject([{ call: 1, code: 7 }])
  })

  it('that waited for an answer when memory was lost is closed, and does not wait for ever', () => {
    const { m1 } = Cluster.single()
    const client = busy(m1)
    m1.restart()
    expect(client.closed?.code).toBe(1012)
    const answered = busy(m1)
    answered.say({ cancels: [1] })
    m1.restart()
    expect(answered.closed).toBeNull()
    expect(answered.answers).toMatchObject([{ call: 1, code: 1 }])
  })

  it('gives a long answer as its client takes it, and cuts off who takes nothing', () => {
    const cluster = Cluster.single()
    const { m1 } = cluster
    const client = new Client(m1)
    for (let i = 0; i < 5; i++) {
      const request = put(`l${i}`, 'x'.repeat(900_000))
      client.say({ calls: [{ id: 9, method: Method.KV_PUT, request }] })
      cluster.run(100)
    }
    client.reads = false
    client.say({ calls: [{ id: 1, method: Method.KV_RANGE, request: range('l', 'm') }] })
    cluster.run(5000)
    expect(client.buffered).toBeLessThan(SESSION_BUFFER_BYTES + 2_000_000)
    expect(m1.instance.room.bytes).toBeGreaterThan(900_000)
    client.say({ calls: [{ id: 2, method: Method.KV_RANGE, request: range('a') }] })
    for (let i = 0; i < 200; i++) {
      client.read()
      cluster.run(50)
    }
    const { kvs } = etcd.RangeResponse.decode(client.whole(1) ?? new Uint8Array(0))
    expect(kvs.map(({ value }) => value?.length)).toEqual(Array(5).fill(900_000))
    expect(client.answers.find(({ call }) => call === 2)?.text).toMatch('too many requests')
    expect(m1.instance.room.bytes).toBe(0)
    client.say({ calls: [{ id: 3, method: Method.KV_RANGE, request: range('l', 'm') }] })
    cluster.run(SESSION_STALL_MS + 1000)
    expect(client.closed?.code).toBe(1013)
    expect(m1.instance.room.bytes).toBe(0)
  })

  it('is given the next page of a long answer in its turn: small calls are heard after each page', () => {
    let pages: number[] = []
    const timers: (() => void)[] = []
    const clock = { now: () => 0, setTimer: (_: number, fn: () => void) => timers.push(fn) }
    const sockets = Array.from({ length: 20 }, () => new FakeSocket())
    const sessions = new Sessions(
      (list, reply) => {
        const { method, body } = list[0] as { method: number; body: Uint8Array }
        const isPage = method === members.member.Method.PAGE
        // The cursor is the first key that was asked for, which is the number of the session.
        const next = isPage ? body : body.slice(2, 3)
        if (isPage) pages.push(next[0] ?? 0)
        reply(0, { body: new Uint8Array(9), next })
      },
      new Room(),
      {
        clock: { ...clock, clearTimer: () => {} },
        random: { bytes: (n) => new Uint8Array(n), int: () => 0 },
      },
    )
    for (const [i, socket] of sockets.entries()) {
      sessions.open(socket, {})
      const calls = [
        { id: 1, method: Method.KV_RANGE, request: range(String.fromCharCode(i), 'z') },
      ]
      sessions.onMessage(socket, ClientMessage.encode({ calls }).finish())
    }
    const served = new Set<number>()
    // As an event loop does: what is due runs, then others are heard.
    for (let round = 0; round < 50; round++) {
      pages = []
      for (const fn of timers.splice(0)) {
        fn()
        sessions.flush()
      }
      expect(pages.length).toBeLessThanOrEqual(1)
      for (const session of pages) served.add(session)
    }
    expect(served.size).toBe(sockets.length)
  })

  it('has no calls that somebody writes down, nor other callers', () => {
    const { m1 } = Cluster.single()
    const client = new Client(m1)
    client.say({ calls: [{ id: 1, method: Method.AUTH_AUTH_ENABLE }] })
    expect(client.answers).toMatchObject([{ call: 1, code: 12 }])
    client.say({ logins: [{ login: 0, token: 'abcdefghijklmnop.3' }] })
    expect(client.closed?.code).toBe(1002)
  })

  it('leaves watches alone: sockets of both kinds are told apart', () => {
    const cluster = Cluster.single()
    const { m1 } = cluster
    const watch = m1.watch()
    const client = new Client(m1)
    m1.restart()
    m1.say(watch, { create_request: { key: btoa('a') } })
    client.say({ calls: [{ id: 1, method: Method.KV_PUT, request: put('a') }] })
    cluster.run(3000)
    expect(watch.taken.filter((text) => text.includes('"events"'))).toHaveLength(1)
    expect([watch.closed, client.closed]).toEqual([null, null])
  })
})
