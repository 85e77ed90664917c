/** Measures fsync latency, which accounts for much of a put's latency. */
import { closeSync, fsyncSync, openSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDir } from './cleanup.ts'
import { spread } from './stats.ts'

const SAMPLES = 50

/**
 * Returns the median time in milliseconds to fsync a 4 KiB append, on the file system that holds
 * the targets' data.
 */
export function fsyncMs(): number {
  const dir = temporaryDir('disk')
  const file = openSync(join(dir.path, 'file'), 'w')
  const page = Buffer.alloc(4096, 1)
  const times: number[] = []
  for (let i = 0; i < SAMPLES; i++) {
    writeSync(file, page)
    const startedAt = performance.now()
    fsyncSync(file)
    times.push(performance.now() - startedAt)
  }
  closeSync(file)
  void dir.remove()
  return spread(times).median
}
