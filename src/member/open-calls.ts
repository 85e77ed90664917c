import { Errors, type EtcdError } from '../errors/index.ts'
import { accountForMethod, accountOf } from '../etcd/call-account.ts'
import type { Account, Memory } from '../ports.ts'
import type { IncomingCall } from './api/call-meter.ts'
import { type CallResponse, errorResponse, type Reply, responseSize } from './turn/reply.ts'
import type { Turn } from './turn/turn.ts'

interface PendingCall {
  readonly isWrite: boolean
  readonly reply: Reply
}

/**
 * The calls from the edge that have no response yet. Each holds one reservation, first for its
 * request (api/admission.ts) and then for its response.
 */
export class OpenCalls {
  readonly #turn: Pick<Turn, 'reply'>
  readonly #memory: Memory
  readonly #open = new Set<PendingCall>()

  constructor(turn: Pick<Turn, 'reply'>, memory: Memory) {
    this.#turn = turn
    this.#memory = memory
  }

  /**
   * Opens a reservation for a call, and returns the function that responds to the call.
   * Only the first response counts. It is passed to `send` after the turn.
   */
  add(call: IncomingCall, send: (response: CallResponse, account: Account) => void): Reply {
    const account = accountForMethod(accountOf(call), call.method)
    const reservation = this.#memory.open({ priority: 'request', ...account })
    const isWrite = (call.requestId?.length ?? 0) > 0
    const reply: Reply = (result) => {
      if (!this.#open.delete(open)) return
      const fits = reservation.tryResize(responseSize(result))
      const response = fits
        ? result
        : { ...errorResponse(Errors.tooManyRequests()), unknown: isWrite }
      this.#turn.reply(() => {
        reservation.release()
        send(response, account)
      })
    }
    const open: PendingCall = { isWrite, reply }
    this.#open.add(open)
    call.reservation = reservation
    return reply
  }

  /** Fails all open calls. The outcome of a write is reported as unknown. */
  failAll(error: EtcdError): void {
    for (const { isWrite, reply } of [...this.#open])
      reply({ ...errorResponse(error), unknown: isWrite })
  }
}
