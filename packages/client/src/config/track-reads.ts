/** Finds out which fields a request reads. A Proxy could not be cloned, so it uses getters. */

type Values = Readonly<Record<string, unknown>>

/**
 * Returns a frozen copy of `values` that calls `onRead` with the bits of the fields that are read.
 * `bits` has the bit of each field to watch, which may be absent from `values`.
 */
export function trackReads(
  values: Values,
  bits: ReadonlyMap<string, number>,
  isRecord: boolean,
  onRead: (bits: number) => void,
): Values {
  const copy = { ...values }
  const watch = (name: string, enumerable: boolean, notify: () => void): void => {
    const get = (): unknown => {
      notify()
      return values[name]
    }
    Object.defineProperty(copy, name, { enumerable, get })
  }
  const absent = new Map([...bits].filter(([name]) => !Object.hasOwn(values, name)))
  if (absent.size === 0) {
    for (const [name, bit] of bits) watch(name, true, () => onRead(bit))
    return Object.freeze(copy)
  }

  // A copy reads the absent fields too, without naming them. JSON.stringify looks up `toJSON`, and
  // any other copy is recognized because it reads several fields: all, in order and at once.
  const allAbsent = [...absent.values()].reduce((all, bit) => all | bit)
  if (!Object.hasOwn(values, 'toJSON')) absent.set('toJSON', allAbsent)
  const names = Object.keys(values)
  let inOrder = 0
  for (const [i, name] of names.entries())
    watch(name, true, () => {
      if (i === 0) queueMicrotask(() => (inOrder = 0))
      inOrder = i === 0 || i === inOrder ? i + 1 : 0
      onRead((bits.get(name) ?? 0) | (i > 0 && inOrder === names.length ? allAbsent : 0))
    })

  if (!isRecord) for (const [name, bit] of absent) watch(name, false, () => onRead(bit))
  // Apps test for a record's entries with `in` and `Object.hasOwn`, which a getter would satisfy.
  else Object.setPrototypeOf(copy, watchingPrototype(absent, onRead))
  return Object.freeze(copy)
}

function watchingPrototype(bits: ReadonlyMap<string, number>, onRead: (bits: number) => void) {
  return new Proxy(Object.prototype, {
    get(prototype, name, receiver) {
      onRead(bits.get(name as string) ?? 0)
      return Reflect.get(prototype, name, receiver)
    },
  })
}
