/** The HTTP API of the app (app.worker.ts). The path names an operation, and the body a key. */

/** The isolates of Quorate's Worker in each region. They take turns. */
export const EDGES = ['EDGE_1', 'EDGE_2', 'EDGE_3'] as const

export type Operation =
  | 'put'
  | 'putByHttp'
  | 'get'
  | 'serializableGet'
  | 'updateOne'
  | 'updateTwo'
  | 'increment'
  | 'lock'
  | 'updateUnderLock'
  | 'watch'

/** The operations that the single Durable Object has. */
export const SINGLE_OPERATIONS: readonly Operation[] = [
  'put',
  'get',
  'updateOne',
  'updateTwo',
  'increment',
]
