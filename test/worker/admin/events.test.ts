import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { Deployment, LOCAL_ORIGIN } from '../deployment.ts'

useCheapHashing()

beforeEach(() => {
  vi.spyOn(console, 'log').mockImplementation(() => {})
  vi.spyOn(console, 'info').mockImplementation(() => {})
})
afterEach(() => vi.restoreAllMocks())

type Headers = Record<string, string>

test('only root can read the change history', async () => {
  const password = 'admin password'
  const d = new Deployment({ QUORATE_ROOT_PASSWORD: password }, LOCAL_ORIGIN)
  const admin = { authorization: `Basic ${b64(`root:${password}`)}` }
  await d.json('POST', '/clusters/default', {}, admin)
  const login = async (name: string): Promise<Headers> => {
    const { token } = await d.ok('/v3/auth/authenticate', { name, password })
    return { authorization: String(token) }
  }
  const root = await login('root')
  await d.ok('/v3/auth/user/add', { name: 'ann', password }, root)
  await d.json('POST', '/clusters/more', {}, admin)
  const ann = await login('ann')
  expect((await d.json('POST', '/v3/auth/user/delete', { name: 'root' }, ann))[0]).toBe(403)

  const events = (headers: Headers) => d.fetch('/events', { headers })
  expect((await events(ann)).status).toBe(403)
  expect((await events({})).status).toBe(400)
  expect((await events(admin)).status).toBe(401)
  const text = await (await events(root)).text()
  const { changes } = JSON.parse(text)
  expect(changes).toMatchObject([
    { user: 'root', change: 'user_add', name: 'ann', proof: 'token', from: 'loopback' },
    { user: '', change: 'create', name: 'more', proof: 'root password' },
  ])
  expect(text).not.toContain(password)
})
