/**
 * The real Worker with a bug in apply. A put of the key `poison` throws until the time in its value
 * (epoch milliseconds), which stands in for the deploy of a fix.
 */
import { textOf } from '../../src/base/bytes.ts'
import { VersionWriter } from '../../src/mvcc/state/writer.ts'

export * from '../../src/worker/index.ts'
export { default } from '../../src/worker/index.ts'

const { put } = VersionWriter.prototype
VersionWriter.prototype.put = function (this: VersionWriter, ...args: Parameters<typeof put>) {
  const [{ key, value }] = args
  if (textOf(key) === 'poison' && Date.now() < Number(textOf(value))) throw new Error('planted bug')
  return put.apply(this, args)
}
