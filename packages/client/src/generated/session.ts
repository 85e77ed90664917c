// Generated from src/proto/session.proto by `npm run generate`. Do not edit.
import type { Message } from '../base/wire.ts'

export interface ClientMessage {
  readonly hello?: Hello
  readonly logins: readonly Login[]
  readonly calls: readonly Call[]
  readonly requests: readonly Request[]
  readonly acks: readonly Ack[]
  readonly cancels: readonly number[]
}
export const ClientMessage: Message<ClientMessage> = {
  hello: [1, () => Hello],
  logins: [2, () => Login, 'list'],
  calls: [3, () => Call, 'list'],
  requests: [4, () => Request, 'list'],
  acks: [5, () => Ack, 'list'],
  cancels: [6, 'uint32', 'list'],
}

export interface Hello {
  readonly version: number
  readonly window: number
}
export const Hello: Message<Hello> = {
  version: [1, 'uint32'],
  window: [2, 'uint32'],
}

export interface Login {
  readonly login: number
  readonly token: string
  readonly client: string
}
export const Login: Message<Login> = {
  login: [1, 'uint32'],
  token: [2, 'string'],
  client: [3, 'string'],
}

export interface Call {
  readonly id: number
  readonly method: number
  readonly request: Uint8Array
  readonly request_id: Uint8Array
  readonly timeout_ms: number
  readonly min_revision: bigint
  readonly require_leader: boolean
  readonly login: number
  readonly resume_after: Uint8Array
  readonly json: boolean
  readonly age_ms: number
}
export const Call: Message<Call> = {
  id: [1, 'uint32'],
  method: [2, 'uint32'],
  request: [3, 'bytes'],
  request_id: [4, 'bytes'],
  timeout_ms: [5, 'uint32'],
  min_revision: [6, 'uint64'],
  require_leader: [7, 'bool'],
  login: [8, 'uint32'],
  resume_after: [9, 'bytes'],
  json: [10, 'bool'],
  age_ms: [11, 'uint32'],
}

export interface Request {
  readonly call: number
  readonly request: Uint8Array
  readonly last: boolean
}
export const Request: Message<Request> = {
  call: [1, 'uint32'],
  request: [2, 'bytes'],
  last: [3, 'bool'],
}

export interface Ack {
  readonly call: number
  readonly bytes: number
}
export const Ack: Message<Ack> = {
  call: [1, 'uint32'],
  bytes: [2, 'uint32'],
}

export interface ServerMessage {
  readonly welcome?: Welcome
  readonly responses: readonly CallResponse[]
  readonly drain?: Drain
}
export const ServerMessage: Message<ServerMessage> = {
  welcome: [1, () => Welcome],
  responses: [2, () => CallResponse, 'list'],
  drain: [3, () => Drain],
}

export interface Welcome {
  readonly version: number
  readonly max_calls: number
  readonly max_message_bytes: number
}
export const Welcome: Message<Welcome> = {
  version: [1, 'uint32'],
  max_calls: [2, 'uint32'],
  max_message_bytes: [3, 'uint32'],
}

export interface CallResponse {
  readonly call: number
  readonly message: Uint8Array
  readonly partial: boolean
  readonly more: boolean
  readonly code: number
  readonly text: string
  readonly unknown: boolean
  readonly timing: string
  readonly reason: string
  readonly retry_after_ms: number
  readonly hint: string
}
export const CallResponse: Message<CallResponse> = {
  call: [1, 'uint32'],
  message: [2, 'bytes'],
  partial: [3, 'bool'],
  more: [4, 'bool'],
  code: [5, 'uint32'],
  text: [6, 'string'],
  unknown: [7, 'bool'],
  timing: [8, 'string'],
  reason: [9, 'string'],
  retry_after_ms: [10, 'uint32'],
  hint: [11, 'string'],
}

export interface Drain {
  readonly reason: string
  readonly ms: number
}
export const Drain: Message<Drain> = {
  reason: [1, 'string'],
  ms: [2, 'uint32'],
}
