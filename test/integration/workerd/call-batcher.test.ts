import { expect, onTestFinished, test } from 'vitest'
import { rounds } from '../../harness/seed.ts'
import { ask, inParallel, newAgent } from './clients.ts'
import { startServer, WAIT_MS } from './server.ts'

/** How often the object aborts or throws. The clients send requests until then. */
const FAULTS = rounds(8, 600)
const CLIENTS = 64

test(`${CLIENTS} clients, some of which vanish, and an object that dies or throws: no 500, nothing lost, nothing done twice`, {
  timeout: rounds(120_000, 1_200_000),
}, async () => {
  const { url } = await startServer(
    onTestFinished,
    '--members',
    '1',
    '--entry',
    'test/integration/workerd/stub.worker.ts',
  )
  const agent = newAgent(CLIENTS)
  onTestFinished(() => agent.destroy())
  let faults = 0
  const statuses = new Map<string, number>()
  const count = (status: string) => statuses.set(status, (statuses.get(status) ?? 0) + 1)
  const keys = { acknowledged: [] as string[], unknown: [] as string[] }
  await inParallel(
    CLIENTS,
    () => faults >= FAULTS,
    async (worker, turn) => {
      const key = `${worker}/${turn}`
      const vanish = Math.random() < 0.05
      const trouble =
        worker !== 0 || turn % 5 !== 4 ? undefined : turn % 10 === 4 ? 'abort' : 'poison'
      try {
        const body = trouble ? { [trouble]: true } : { key, value: 'x'.repeat(100) }
        const response = await ask(agent, url, body, {
          timeout: WAIT_MS,
          ...(vanish && { vanishAfter: Math.random() * 20 }),
        })
        count(trouble === 'poison' ? 'poison' : `${response.status}`)
        if (trouble) faults++
        else if (response.status === 200) keys.acknowledged.push(key)
        else keys.unknown.push(key)
      } catch {
        count(vanish ? 'vanished' : 'cut')
        keys.unknown.push(key)
      }
    },
  )
  const versions = async (key: string): Promise<number> => {
    const { text } = await ask(agent, url, { key }, { timeout: WAIT_MS })
    const [row] = JSON.parse(text) as { version: number }[]
    return row?.version ?? 0
  }
  const wrong: string[] = []
  await inParallel(
    16,
    () => keys.acknowledged.length === 0 && keys.unknown.length === 0,
    async () => {
      const key = keys.acknowledged.pop()
      if (key !== undefined && (await versions(key)) !== 1) wrong.push(`acknowledged ${key}`)
      const unknown = keys.unknown.pop()
      if (unknown !== undefined && (await versions(unknown)) > 1) wrong.push(`twice ${unknown}`)
    },
  )
  console.log(`batcher: ${JSON.stringify(Object.fromEntries(statuses))}`)
  expect(wrong).toEqual([])
  expect(statuses.get('vanished')).toBeGreaterThan(0)
  expect(
    [...statuses.keys()].filter((status) => !['200', '503', 'poison', 'vanished'].includes(status)),
  ).toEqual([])
  expect(statuses.get('503') ?? 0).toBeLessThan((statuses.get('200') ?? 0) / 100)
})
