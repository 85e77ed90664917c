/** Helpers for the randomized comparisons with etcd: a seeded PRNG, calls and normalization. */
import { Prng } from '../harness/prng.ts'

export type Json = Record<string, unknown>

export interface RandomSource {
  /** Returns an integer in [0, n). */
  int(n: number): number
  chance(percent: number): boolean
  pick<T>(...items: readonly [T, ...T[]]): T
  /** Returns the fields with the given probability, and an empty object otherwise. */
  maybe<T extends object>(percent: number, fields: () => T): T | Record<string, never>
  /** Encodes bytes as base64, as the JSON API does. */
  bytes(...values: number[]): string
}

/** Returns seeded helpers that build random requests. */
export function createRandom(seed: number): RandomSource {
  const prng = new Prng(BigInt(seed), 'requests')
  const int = (n: number): number => prng.int(n)
  const chance = (percent: number): boolean => int(100) < percent
  return {
    int,
    chance,
    pick: (...items) => items[int(items.length)] ?? items[0],
    maybe: (percent, fields) => (chance(percent) ? fields() : {}),
    bytes: (...values) => Buffer.from(values).toString('base64'),
  }
}

/** Makes a call and returns its response without the cluster-specific header fields. */
export async function callApi(
  base: string,
  path: string,
  body: Json,
  token: string | null = null,
): Promise<Json> {
  const headers: Record<string, string> = token === null ? {} : { authorization: token }
  const response = await fetch(base + path, { method: 'POST', body: JSON.stringify(body), headers })
  const json = (await response.json()) as Json
  if (response.status !== 200)
    return { status: response.status, code: json.code, message: json.message }
  for (const field of ['cluster_id', 'member_id', 'raft_term']) strip(json, field)
  return json
}

/** Removes a field recursively, since responses inside a transaction also have headers. */
export function strip(json: unknown, field: string): void {
  if (typeof json !== 'object' || json === null) return
  if (field in json) delete (json as Json)[field]
  for (const inner of Object.values(json)) strip(inner, field)
}

/** Serializes JSON with sorted keys, because the API does not guarantee field order. */
export function canon(json: unknown): string {
  return JSON.stringify(json, (_, inner) =>
    typeof inner === 'object' && inner !== null && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)))
      : inner,
  )
}
