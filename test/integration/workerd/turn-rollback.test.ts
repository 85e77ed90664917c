import { expect, onTestFinished, test } from 'vitest'
import { startServer } from './server.ts'

test('a turn that throws at any statement rolls back all of its writes', async () => {
  const { url } = await startServer(
    onTestFinished,
    '--entry',
    'test/integration/workerd/turn-rollback.worker.ts',
  )
  const getJson = async (path: string): Promise<unknown> => (await fetch(`${url}${path}`)).json()
  const { statements } = (await getJson('/turn')) as { readonly statements: number }
  expect(statements).toBe(12)
  for (let i = 0; i < statements; i++) {
    const before = await getJson('/rows')
    expect((await fetch(`${url}/turn?throw=${i}`)).status, `thrown at ${i}`).toBe(500)
    expect(await getJson('/rows'), `thrown at ${i}`).toEqual(before)
    const { rows } = (await getJson('/turn')) as { readonly rows: unknown }
    expect(rows, `committed after ${i}`).not.toEqual(before)
    expect(await getJson('/rows')).toEqual(rows)
  }
})
