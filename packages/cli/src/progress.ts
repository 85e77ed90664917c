/** A progress line for long operations, shown only in a terminal. */
import { sizeOf } from './output/units.ts'

let began: number | undefined
let before = 0
let last = ''

/** Updates the progress line. `progress(0, 0)` clears it. `size` is the label for the total. */
export function progress(done: number, all: number, size = sizeOf(all)): void {
  if (!process.stderr.isTTY) return
  if (all === 0) {
    if (began !== undefined) process.stderr.write('\r\x1b[K')
    began = undefined
    return
  }
  // Progress went backward, so a new phase has started.
  if (done < before) began = undefined
  before = done
  began ??= performance.now()
  const seconds = (performance.now() - began) / 1000
  const left = Math.ceil((seconds / done) * (all - done))
  const percent = Math.floor((100 * done) / all)
  const share = size === '' ? `${percent}%` : `${percent}% of ${size}`
  const line = `\r${share}, ${Number.isFinite(left) ? left : '?'} s left\x1b[K`
  if (line !== last) process.stderr.write(line)
  last = line
}
