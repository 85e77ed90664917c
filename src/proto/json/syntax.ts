/**
 * Reproduces the syntax errors of Go's encoding/json, which etcd's gateway uses to scan a request
 * before parsing its fields. This code only runs for rejected input. Valid input is read just once,
 * by proto/json/read.ts.
 */
import { MAX_JSON_DEPTH } from '../../limits.ts'
import { quotedByte } from './go-quote.ts'

const LITERALS: Readonly<Record<string, string>> = { t: 'true', f: 'false', n: 'null' }

export function isSpace(byte: number): boolean {
  return byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09
}

function isDigit(byte: number | undefined): boolean {
  return byte !== undefined && byte >= 0x30 && byte <= 0x39
}

function isHex(byte: number): boolean {
  return isDigit(byte) || (byte >= 0x41 && byte <= 0x46) || (byte >= 0x61 && byte <= 0x66)
}

/** Thrown to end the scan. `text` is the error message, or null if the value is truncated. */
class ScanError {
  readonly text: string | null
  constructor(text: string | null) {
    this.text = text
  }
}

/** Scans one value of any depth, without recursion. */
class Scanner {
  readonly #json: Uint8Array
  /** The offset of the next byte. */
  pos: number

  constructor(json: Uint8Array, from: number) {
    this.#json = json
    this.pos = from
  }

  #fail(byte: number | undefined, context: string): never {
    throw new ScanError(
      byte === undefined ? null : `invalid character ${quotedByte(byte)} ${context}`,
    )
  }

  /** Skips whitespace and returns the next byte without consuming it. */
  #peek(): number | undefined {
    while (this.pos < this.#json.length && isSpace(this.#json[this.pos] as number)) this.pos++
    return this.#json[this.pos]
  }

  #string(): void {
    this.pos++
    for (;;) {
      const c = this.#json[this.pos++]
      if (c === 0x22) return
      if (c === undefined || c < 0x20) this.#fail(c, 'in string literal')
      if (c !== 0x5c) continue
      const e = this.#json[this.pos++]
      if (e === 0x75) {
        for (let i = 0; i < 4; i++) {
          const h = this.#json[this.pos++]
          if (h === undefined || !isHex(h)) this.#fail(h, 'in \\u hexadecimal character escape')
        }
      } else if (e === undefined || !'bfnrt\\/"'.includes(String.fromCharCode(e)))
        this.#fail(e, 'in string escape code')
    }
  }

  #digits(context: string): void {
    if (!isDigit(this.#json[this.pos])) this.#fail(this.#json[this.pos], context)
    while (isDigit(this.#json[this.pos])) this.pos++
  }

  #number(): void {
    if (this.#json[this.pos] === 0x2d) this.pos++
    if (this.#json[this.pos] === 0x30) this.pos++
    else this.#digits('in numeric literal')
    if (this.#json[this.pos] === 0x2e) {
      this.pos++
      this.#digits('after decimal point in numeric literal')
    }
    const e = this.#json[this.pos]
    if (e === 0x65 || e === 0x45) {
      this.pos++
      const sign = this.#json[this.pos]
      if (sign === 0x2b || sign === 0x2d) this.pos++
      this.#digits('in exponent of numeric literal')
    }
  }

  #literal(word: string): void {
    for (let i = 0; i < word.length; i++) {
      const c = this.#json[this.pos++]
      if (c !== word.charCodeAt(i)) this.#fail(c, `in literal ${word} (expecting '${word[i]}')`)
    }
  }

  /** Consumes an object key and its colon. */
  #key(): void {
    if (this.#peek() !== 0x22)
      this.#fail(this.#peek(), 'looking for beginning of object key string')
    this.#string()
    if (this.#peek() !== 0x3a) this.#fail(this.#peek(), 'after object key')
    this.pos++
  }

  value(): void {
    // The expected closing byte of each open bracket.
    const open: number[] = []
    for (;;) {
      const c = this.#peek()
      const word = c === undefined ? undefined : LITERALS[String.fromCharCode(c)]
      if (c === 0x7b || c === 0x5b) {
        const close = c + 2
        open.push(close)
        if (open.length > MAX_JSON_DEPTH) this.#fail(c, 'exceeded max depth')
        this.pos++
        if (this.#peek() !== close) {
          if (c === 0x7b) this.#key()
          continue
        }
        this.pos++
        open.pop()
      } else if (c === 0x22) this.#string()
      else if (word !== undefined) this.#literal(word)
      else if (c === 0x2d || isDigit(c)) this.#number()
      else this.#fail(c, 'looking for beginning of value')
      // After a value, close any finished containers, then continue with the next element.
      for (;;) {
        const close = open.at(-1)
        if (close === undefined) return
        const next = this.#peek()
        if (next === 0x2c) {
          this.pos++
          if (close === 0x7d) this.#key()
          break
        }
        if (next !== close)
          this.#fail(next, close === 0x7d ? 'after object key:value pair' : 'after array element')
        this.pos++
        open.pop()
      }
    }
  }
}

export type ScanResult =
  | { readonly kind: 'complete'; readonly end: number }
  | { readonly kind: 'truncated' }
  | { readonly kind: 'invalid'; readonly reason: string }

/** Scans the value at `from`, and returns its end or the reason why it is not valid JSON. */
export function scan(json: Uint8Array, from: number): ScanResult {
  const scanner = new Scanner(json, from)
  try {
    scanner.value()
    return { kind: 'complete', end: scanner.pos }
  } catch (e) {
    if (!(e instanceof ScanError)) throw e
    return e.text === null ? { kind: 'truncated' } : { kind: 'invalid', reason: e.text }
  }
}
