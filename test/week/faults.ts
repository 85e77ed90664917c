/** The faults that both apps go through. */
import { answer } from './mistakes.ts'
import type { Run } from './run.ts'

export async function compaction(run: Run): Promise<void> {
  const { root } = run.deployment.clients
  const compact = async () => root.compact((await root.put('compaction', '')).revision)
  await run.until('a compaction', async () => (await answer(run, compact)) === 'accepted')
  run.log('compacted')
}

/** Injects a fault of strict mode, and ends it after `hold`. */
export async function fault(
  run: Run,
  command: string,
  hold: () => Promise<unknown>,
): Promise<void> {
  run.log(`fault: ${command}`)
  await run.deployment.inject(command)
  await hold()
  await run.deployment.inject('r')
  run.log(`recovered from: ${command}`)
}

/** Resets all members, as a deploy of Quorate does. */
export function restart(run: Run): Promise<void> {
  return fault(run, 'd all', async () => {})
}
