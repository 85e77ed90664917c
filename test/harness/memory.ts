import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void

/** Collects garbage and returns the size of all live ArrayBuffers, in MiB. */
export function liveBufferMiB(): number {
  collect()
  collect()
  return process.memoryUsage().arrayBuffers / 2 ** 20
}
