/**
 * A seeded random number generator: xoshiro128**, initialized by splitmix32 from a 64-bit seed and
 * a label. Each part of a run uses its own label, so an extra draw in one stream does not affect
 * the others.
 */
export class Prng {
  private a: number
  private b: number
  private c: number
  private d: number

  constructor(seed: bigint, label: string) {
    let h = 0x9e3779b9 ^ Number(seed & 0xffffffffn)
    h = Math.imul(h ^ Number((seed >> 32n) & 0xffffffffn), 0x85ebca6b)
    for (let i = 0; i < label.length; i++)
      h = Math.imul(h ^ label.charCodeAt(i), 0x01000193) + 0x7f4a7c15
    const next = () => {
      h = (h + 0x9e3779b9) | 0
      let z = h
      z = Math.imul(z ^ (z >>> 16), 0x21f0aaad)
      z = Math.imul(z ^ (z >>> 15), 0x735a2d97)
      return (z ^ (z >>> 15)) >>> 0
    }
    this.a = next()
    this.b = next()
    this.c = next()
    this.d = next() | 1
  }

  /** Returns 32 random bits. */
  u32(): number {
    const x = Math.imul(this.b, 5)
    const result = Math.imul((x << 7) | (x >>> 25), 9) >>> 0
    const t = this.b << 9
    this.c ^= this.a
    this.d ^= this.b
    this.b ^= this.c
    this.a ^= this.d
    this.c ^= t
    this.d = (this.d << 11) | (this.d >>> 21)
    return result
  }

  /** Returns a number in [0, 1). */
  float(): number {
    return this.u32() / 0x1_0000_0000
  }

  /** Returns an integer in [0, n). */
  int(n: number): number {
    return Math.floor(this.float() * n)
  }

  /** Returns an integer in [lo, hi]. */
  between(lo: number, hi: number): number {
    return lo + this.int(hi - lo + 1)
  }

  chance(p: number): boolean {
    return this.float() < p
  }

  /** Returns an exponentially distributed number with the given mean. */
  exponential(mean: number): number {
    return -Math.log(1 - this.float()) * mean
  }

  pick<T>(list: readonly T[]): T {
    const item = list[this.int(list.length)]
    if (item === undefined) throw new Error('cannot pick from an empty list')
    return item
  }

  bytes(n: number): Uint8Array {
    const out = new Uint8Array(n)
    for (let i = 0; i < n; i++) out[i] = this.u32() & 0xff
    return out
  }

  shuffle<T>(list: readonly T[]): T[] {
    const out = [...list]
    for (let i = out.length - 1; i > 0; i--) {
      const j = this.int(i + 1)
      const a = out[i] as T
      out[i] = out[j] as T
      out[j] = a
    }
    return out
  }
}
