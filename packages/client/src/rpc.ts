/**
 * Definitions of etcd's RPCs, for use with `client.call` when the client has no dedicated method.
 *
 * ```ts
 * import { Status } from '@quorate/client/rpc'
 *
 * const { version, leader } = await client.call(Status, {})
 * ```
 */
export * from './generated/messages.ts'
export * from './generated/rpcs.ts'
export { prefixEnd as endOfPrefix } from './keys.ts'
export type { Listener, Stream } from './transport.ts'
export type { Input, Message, Rpc } from './wire.ts'
