import type { KeyValue } from './generated/messages.ts'
import { type KeySpace, toText } from './keys.ts'

/** A key with its value, as it was at some revision. */
export class Entry {
  /** The key without the client's prefix. */
  readonly keyBytes: Uint8Array
  readonly value: Uint8Array
  /** The revision that wrote this value. */
  readonly revision: bigint
  /** The revision that wrote the key's first value since it was last deleted. */
  readonly createRevision: bigint
  /** How often it was put since it was last deleted. */
  readonly version: number
  /** The lease with which the key ends; 0n: it stays. */
  readonly lease: bigint

  constructor(space: KeySpace, kv: KeyValue) {
    this.keyBytes = space.own(kv.key)
    this.value = kv.value
    this.revision = kv.mod_revision
    this.createRevision = kv.create_revision
    this.version = Number(kv.version)
    this.lease = kv.lease
  }

  /** The key as text. */
  get key(): string {
    return toText(this.keyBytes)
  }

  /**
   * The value as text.
   *
   * ```ts
   * for (const flag of await q.getAll({ prefix: 'flags/' })) console.log(flag.key, flag.text())
   * ```
   */
  text(): string {
    return toText(this.value)
  }

  /**
   * The value, read as JSON. It is not checked against T. Throws a SyntaxError that names the key
   * if the value is not valid JSON.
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
}

/**
 * What a `get` resolves with, or its value at once:
 *
 * ```ts
 * const limits = await q.get('limits').json<Limits>()   // null: there is no such key
 * ```
 */
export class Getting extends Promise<Entry | null> {
  /** What is made of it by `then` is a promise like any other. */
  static override get [Symbol.species](): PromiseConstructor {
    return Promise
  }

  /**
   * The value as text; null: there is no such key.
   *
   * ```ts
   * const dark = await q.get('flags/dark').text()
   * ```
   */
  text(): Promise<string | null> {
    return this.then((entry) => (entry === null ? null : entry.text()))
  }

  /**
   * The value, read as JSON; null: there is no such key.
   *
   * ```ts
   * const limits = await q.get('limits').json<Limits>()
   * ```
   */
  json<T = unknown>(): Promise<T | null> {
    return this.then((entry) => (entry === null ? null : entry.json<T>()))
  }
}
