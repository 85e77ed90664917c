/** Closes watch sockets with an error. */
import { closeCode, closeReason, streamError } from '../../base/status.ts'
import type { EtcdError } from '../../errors/index.ts'
import type { ClientSocket, Sockets } from '../../ports.ts'

/** Sends the error as a stream message and then closes the socket. */
export function closeWithError(socket: ClientSocket, error: EtcdError): void {
  socket.send(streamError(error).trimEnd())
  socket.close(closeCode(error), closeReason(error))
}

/** Closes all open sockets with an error, because this object will deliver no more events. */
export function closeAllWithError(sockets: Sockets, error: EtcdError): void {
  for (const socket of sockets.open()) closeWithError(socket, error)
}
