/** The history of client operations, in the form that the checkers read. */

/** A key-value pair as a client sees it. */
export interface Kv {
  readonly key: string
  readonly value: string
  readonly create: number
  readonly mod: number
  readonly version: number
}

export type Step =
  /** If `prev` is set, the response includes the previous value. */
  | { readonly put: string; readonly value: string; readonly lease?: string; readonly prev?: true }
  | { readonly delete: string }
  /** The result is a pair with nothing but the new value. */
  | { readonly increment: string; readonly by: number }
  /** If `end` is set, the step reads the range from `get` to `end`. */
  | { readonly get: string; readonly end?: string }

/** A transaction. Every request has this form: a put has no conditions and one step. */
export interface Request {
  /** The expected mod revision of each key, or 0 if the key must not exist. */
  readonly compare: readonly { readonly key: string; readonly mod: number }[]
  readonly success: readonly Step[]
  readonly failure: readonly Step[]
}

export interface CallResponse {
  readonly revision: number
  readonly succeeded: boolean
  /** For each step, the pairs that it read, deleted or overwrote. */
  readonly results: readonly (readonly Kv[])[]
}

/** One operation in the history. Times are in milliseconds, on a clock that all clients share. */
export interface Call {
  readonly client: string
  readonly request: Request
  readonly begin: number
  readonly end: number
  /** Null if the outcome is unknown: the call may take effect at any later time, or never. */
  readonly response: CallResponse | null
}

/** One revision of the cluster's history. */
export interface Change {
  readonly revision: number
  readonly events: readonly Event[]
}

/** A put or a delete. For a delete, `kv` has only the key and the mod revision. */
export interface Event {
  readonly kind: 'put' | 'delete'
  readonly kv: Kv
}

/** All keys at a revision. */
export interface State {
  readonly revision: number
  readonly kvs: readonly Kv[]
}

/** Returns the state that results from applying the changes. */
export function stateAfter({ revision, kvs }: State, changes: readonly Change[]): State {
  const byKey = new Map(kvs.map((kv) => [kv.key, kv]))
  for (const { events } of changes) {
    for (const { kind, kv } of events) {
      if (kind === 'put') byKey.set(kv.key, kv)
      else byKey.delete(kv.key)
    }
  }
  return {
    revision: changes.at(-1)?.revision ?? revision,
    kvs: [...byKey.values()].sort((a, b) => (a.key < b.key ? -1 : 1)),
  }
}
