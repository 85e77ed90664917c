/** How a stream of watches ends with an error: the error as a message, then the socket's close. */
import { closeCode, closeReason, streamError } from '../../base/status.ts'
import type { EtcdError } from '../../errors.ts'
import type { ClientSocket, Sockets } from '../../ports.ts'

/** Sends a socket the error, as a stream does, and closes the socket. */
export function refuseSocket(socket: ClientSocket, error: EtcdError): void {
  socket.send(streamError(error).trimEnd())
  socket.close(closeCode(error), closeReason(error))
}

/** The same for all that are open: nobody here will tell their watches of any event. */
export function refuseSockets(sockets: Sockets, error: EtcdError): void {
  for (const socket of sockets.open()) refuseSocket(socket, error)
}
