/** What clients asked and saw, in the terms in which it is judged. */

/** A key as a client is shown it. */
export interface Kv {
  readonly key: string
  readonly value: string
  readonly create: number
  readonly mod: number
  readonly version: number
}

export type Step =
  /** `prev`: what was there before is answered too. */
  | { readonly put: string; readonly value: string; readonly lease?: string; readonly prev?: true }
  | { readonly delete: string }
  /** `end`: every key from here to there. */
  | { readonly get: string; readonly end?: string }

/** A transaction. Whatever is asked is one: a put has no conditions and one step. */
export interface Request {
  /** All these keys were last written at these revisions; 0: they are not there. */
  readonly compare: readonly { readonly key: string; readonly mod: number }[]
  readonly success: readonly Step[]
  readonly failure: readonly Step[]
}

export interface CallResponse {
  readonly revision: number
  readonly succeeded: boolean
  /** For each step: what was read, deleted or there before. */
  readonly results: readonly (readonly Kv[])[]
}

/** Times are milliseconds of the one clock that all clients share. */
export interface Call {
  readonly client: string
  readonly request: Request
  readonly begin: number
  readonly end: number
  /** null: nobody knows whether it was done, then or at any later time. */
  readonly response: CallResponse | null
}

/** One revision of the cluster's history. */
export interface Change {
  readonly revision: number
  readonly events: readonly Event[]
}

/** A key was written, or deleted: then `kv` has its key and the revision alone. */
export interface Event {
  readonly kind: 'put' | 'delete'
  readonly kv: Kv
}

/** All keys at a revision. */
export interface State {
  readonly revision: number
  readonly kvs: readonly Kv[]
}

/** The state that changes lead to. */
export function stateAfter({ revision, kvs }: State, changes: readonly Change[]): State {
  const all = new Map(kvs.map((kv) => [kv.key, kv]))
  for (const { events } of changes) {
    for (const { kind, kv } of events) {
      if (kind === 'put') all.set(kv.key, kv)
      else all.delete(kv.key)
    }
  }
  return {
    revision: changes.at(-1)?.revision ?? revision,
    kvs: [...all.values()].sort((a, b) => (a.key < b.key ? -1 : 1)),
  }
}
