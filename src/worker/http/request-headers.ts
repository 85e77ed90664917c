/**
 * A copy of a request's headers, with much cheaper lookups than the platform's `Headers`. As in
 * `Headers`, repeated values are joined with a comma and a space.
 */

/** Looks up headers by name. `get` returns null if the header is absent. */
export interface HeaderLookup {
  get(name: string): string | null
  has(name: string): boolean
}

/**
 * grpc-gateway forwards headers with this prefix to the server as metadata. If the name also ends
 * in BINARY_SUFFIX, the value is base64.
 */
const METADATA_PREFIX = 'grpc-metadata-'
const BINARY_SUFFIX = '-bin'

/** A request's headers, by lowercase name. */
export class RequestHeaders implements HeaderLookup {
  /** The names and values of the binary metadata headers. */
  readonly binary: (readonly [name: string, value: string])[] = []
  readonly #values = new Map<string, string>()

  constructor(headers: Headers) {
    headers.forEach((value, name) => {
      this.#values.set(name, value)
      if (name.endsWith(BINARY_SUFFIX) && name.startsWith(METADATA_PREFIX.slice(0, -1)))
        this.binary.push([name, value])
    })
  }

  get(name: string): string | null {
    return this.#values.get(name) ?? null
  }

  has(name: string): boolean {
    return this.#values.has(name)
  }
}

/** Returns the first value of a repeated header. */
export function firstHeaderValue(value: string): string {
  const comma = value.indexOf(', ')
  return comma === -1 ? value : value.slice(0, comma)
}
