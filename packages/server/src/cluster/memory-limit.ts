/** Enforces the isolate's memory limit in strict mode. workerd has no such limit of its own. */
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { callProcess, type Faults, type LocalProcess } from './faults.ts'

const SAMPLE_MS = 500

/** Samples the process's isolate forever, and restarts the process if it is over the limit. */
export async function enforceMemoryLimit(target: LocalProcess, faults: Faults): Promise<never> {
  const { name, runtime } = target
  for (;;) {
    await sleep(SAMPLE_MS, undefined, { ref: false })
    const pid = target.pid()
    // Measuring walks the heap and would distort latencies, so skip a process that is too small.
    if (residentBytes(pid) <= faults.rulesOf(name).memoryBytes) continue
    const used = Number(await callProcess(name, 'memory').catch(() => 0))
    const limit = faults.rulesOf(name).memoryBytes
    if (!(used > limit) || faults.isStopped(name) || pid !== target.pid()) continue
    const [usedMiB, limitMiB] = [used, limit].map((bytes) => Math.ceil(bytes / 2 ** 20))
    process.stderr.write(
      `${name} exceeded the memory limit (${usedMiB} of ${limitMiB} MiB); replacing its isolate\n`,
    )
    runtime.restart()
  }
}

/** Returns the process's resident memory without mapped files, or Infinity if it is unknown. */
function residentBytes(pid: number | undefined): number {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8')
    return 1024 * Number(/^RssAnon:\s*(\d+)/m.exec(status)?.[1] ?? Infinity)
  } catch {
    return Infinity
  }
}
