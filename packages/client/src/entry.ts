import type { KeyValue } from './generated/messages.ts'
import { type KeySpace, toText } from './keys.ts'
import { type BytesJSON, jsonOfFields } from './stringify.ts'

/** An `Entry` in JSON. The revisions and the lease ID are decimal strings. */
export type EntryJSON = {
  readonly key: BytesJSON
  readonly value: BytesJSON
  readonly revision: string
  readonly createRevision: string
  readonly version: number
  readonly lease: string
}

/** A key and its value at a particular revision. */
export class Entry {
  /** The key as bytes, without the client's prefix. */
  readonly keyBytes: Uint8Array
  /** The value as bytes. Use `text()` or `json()` to decode it. */
  readonly value: Uint8Array
  /** The revision at which the key was last modified (etcd's `mod_revision`). */
  readonly revision: bigint
  /** The revision at which the key was created. Deleting and recreating the key resets it. */
  readonly createRevision: bigint
  /** The number of puts since the key was created, starting at 1. */
  readonly version: number
  /** The ID of the lease that the key is attached to, or 0n if it has none. */
  readonly lease: bigint

  constructor(space: KeySpace, kv: KeyValue) {
    this.keyBytes = space.strip(kv.key)
    this.value = kv.value
    this.revision = kv.mod_revision
    this.createRevision = kv.create_revision
    this.version = Number(kv.version)
    this.lease = kv.lease
  }

  /** The key decoded as UTF-8, without the client's prefix. */
  get key(): string {
    return toText(this.keyBytes)
  }

  /**
   * Returns the value decoded as UTF-8.
   *
   * ```ts
   * for (const flag of await q.getAll({ prefix: 'flags/' })) console.log(flag.key, flag.text())
   * ```
   */
  text(): string {
    return toText(this.value)
  }

  /**
   * Parses the value as JSON. The result is not validated against `T`. Throws a `SyntaxError` that
   * names the key if the value is not valid JSON.
   *
   * ```ts
   * const entry = await q.get('limits')
   * const cpu = entry?.json<Limits>().cpu
   * ```
   */
  json<T = unknown>(): T {
    try {
      return JSON.parse(this.text()) as T
    } catch (cause) {
      throw new SyntaxError(`the value of key ${JSON.stringify(this.key)} is not JSON`, { cause })
    }
  }

  /**
   * Returns the whole entry in the form that `JSON.stringify` writes. To parse the value, use
   * `json()`.
   *
   * ```ts
   * JSON.stringify(await q.get('flags/dark')) // {"key":"flags/dark","value":"on",...}
   * ```
   */
  toJSON(): EntryJSON {
    return jsonOfFields(this) as EntryJSON
  }
}

/**
 * The promise that `get` returns. Await it for the `Entry`, or call `text()` or `json()` for only
 * the value. All three resolve to null if the key does not exist.
 *
 * ```ts
 * const limits = await q.get('limits').json<Limits>()
 * ```
 */
export class GetQuery extends Promise<Entry | null> {
  /** Makes `then` return an ordinary promise. */
  static override get [Symbol.species](): PromiseConstructor {
    return Promise
  }

  /**
   * Resolves to the value decoded as UTF-8, or to null if the key does not exist.
   *
   * ```ts
   * const dark = await q.get('flags/dark').text()
   * ```
   */
  text(): Promise<string | null> {
    return this.then((entry) => (entry === null ? null : entry.text()))
  }

  /**
   * Resolves to the value parsed as JSON, or to null if the key does not exist. Rejects with a
   * `SyntaxError` if the value is not valid JSON.
   *
   * ```ts
   * const limits = await q.get('limits').json<Limits>()
   * ```
   */
  json<T = unknown>(): Promise<T | null> {
    return this.then((entry) => (entry === null ? null : entry.json<T>()))
  }
}
