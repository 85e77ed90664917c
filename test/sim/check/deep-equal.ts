/** Reports whether two plain values are deeply equal. */
export function deepEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false
    for (let i = 0; i < a.length; i++) if (!deepEqual(a[i], b[i])) return false
    return true
  }
  const left = Object.entries(a)
  if (left.length !== Object.keys(b).length) return false
  for (const [key, value] of left)
    if (!deepEqual(value, (b as Record<string, unknown>)[key])) return false
  return true
}
