import { expect, onTestFinished, test } from 'vitest'
import { rounds } from '../../harness/seed.ts'
import { inParallel, newAgent, postJson } from './clients.ts'
import { startServer, WAIT_MS } from './server.ts'

/**
 * The number of times that the object aborts or throws. The clients keep sending requests until
 * then.
 */
const FAULTS = rounds(8, 600)
const CLIENTS = 64

test(`with ${CLIENTS} clients, disconnects, and an object that aborts or throws, no request gets a 500 and no write is lost or applied twice`, {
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
    async (worker, iteration) => {
      const key = `${worker}/${iteration}`
      const disconnect = Math.random() < 0.05
      const fault =
        worker !== 0 || iteration % 5 !== 4 ? undefined : iteration % 10 === 4 ? 'abort' : 'poison'
      try {
        const body = fault ? { [fault]: true } : { key, value: 'x'.repeat(100) }
        const response = await postJson(agent, url, body, {
          timeout: WAIT_MS,
          ...(disconnect && { resetAfterMs: Math.random() * 20 }),
        })
        count(fault === 'poison' ? 'poison' : `${response.status}`)
        if (fault) faults++
        else if (response.status === 200) keys.acknowledged.push(key)
        else keys.unknown.push(key)
      } catch {
        count(disconnect ? 'disconnected' : 'connection error')
        keys.unknown.push(key)
      }
    },
  )
  const versions = async (key: string): Promise<number> => {
    const { text } = await postJson(agent, url, { key }, { timeout: WAIT_MS })
    const [row] = JSON.parse(text) as { version: number }[]
    return row?.version ?? 0
  }
  const violations: string[] = []
  await inParallel(
    16,
    () => keys.acknowledged.length === 0 && keys.unknown.length === 0,
    async () => {
      const key = keys.acknowledged.pop()
      if (key !== undefined && (await versions(key)) !== 1)
        violations.push(`lost or applied twice: ${key}`)
      const unknown = keys.unknown.pop()
      if (unknown !== undefined && (await versions(unknown)) > 1)
        violations.push(`applied twice: ${unknown}`)
    },
  )
  console.log(`batcher: ${JSON.stringify(Object.fromEntries(statuses))}`)
  expect(violations).toEqual([])
  expect(statuses.get('disconnected')).toBeGreaterThan(0)
  expect(
    [...statuses.keys()].filter(
      (status) => !['200', '503', 'poison', 'disconnected'].includes(status),
    ),
  ).toEqual([])
  expect(statuses.get('503') ?? 0).toBeLessThan((statuses.get('200') ?? 0) / 100)
})
