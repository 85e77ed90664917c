/** A progress line for long operations, shown only in a terminal. */
import { formatSize } from './output/units.ts'

let startedAt: number | undefined
let lastDone = 0
let lastLine = ''

/** Updates the progress line. `progress(0, 0)` clears it. `size` is the label for the total. */
export function progress(done: number, total: number, size = formatSize(total)): void {
  if (!process.stderr.isTTY) return
  if (total === 0) {
    if (startedAt !== undefined) process.stderr.write('\r\x1b[K')
    startedAt = undefined
    return
  }
  // Progress went backward, so a new phase has started.
  if (done < lastDone) startedAt = undefined
  lastDone = done
  startedAt ??= performance.now()
  const seconds = (performance.now() - startedAt) / 1000
  const left = Math.ceil((seconds / done) * (total - done))
  const percent = Math.floor((100 * done) / total)
  const line = `\r${percent}% of ${size}, ${Number.isFinite(left) ? left : '?'} s left\x1b[K`
  if (line !== lastLine) process.stderr.write(line)
  lastLine = line
}
