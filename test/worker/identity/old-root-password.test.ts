/** A request keeps the variables that it started with, even after the root password has changed. */
import '../../harness/digest.ts'
import { afterEach, beforeAll, expect, test, vi } from 'vitest'
import { encode } from '../../../src/etcd/codec.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { ROOT_LOGIN_AGE_MS } from '../../../src/limits.ts'
import { b64, bytes } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { Deployment, REMOTE_ORIGIN, withToken } from '../deployment.ts'
import { inSession, stubRuntime } from './permissions/matrix-transports.ts'

useCheapHashing()
beforeAll(stubRuntime)
afterEach(() => void vi.restoreAllMocks())

const LOGIN = { name: 'root', password: 'the old password' }

async function setUp(): Promise<Deployment> {
  const d = Deployment.single({ QUORATE_ROOT_PASSWORD: LOGIN.password }, REMOTE_ORIGIN)
  await d.ok('/clusters/default', {}, withToken(`Basic ${b64(`root:${LOGIN.password}`)}`))
  return d
}

function waitForRotation(): void {
  vi.spyOn(Date, 'now').mockReturnValue(Date.now() + ROOT_LOGIN_AGE_MS + 1)
}

test('root cannot log in through an old session', async () => {
  const d = await setUp()
  const headers = { upgrade: 'websocket', ...withToken(await d.login('root', LOGIN.password)) }
  const opening = d.fetch('/v3/session', { headers })
  await opening
  waitForRotation()
  const request = encode('AuthenticateRequest', LOGIN)
  expect(await inSession(opening, RPCS.Authenticate, request)).toBe('deadlineExceeded')
})

test.each(['default', 'missing'])('root cannot hold back a login to %s', async (cluster) => {
  const d = await setUp()
  const login = bytes(JSON.stringify(LOGIN))
  const pull = (controller: ReadableStreamDefaultController) => {
    waitForRotation()
    controller.enqueue(login)
    controller.close()
  }
  const response = await d.fetch(`/clusters/${cluster}/v3/auth/authenticate`, {
    method: 'POST',
    headers: { 'content-length': String(login.length) },
    body: new ReadableStream({ pull }, { highWaterMark: 0 }),
    duplex: 'half',
  } as RequestInit)
  expect(response.headers.get('quorate-reason')).toBe('deadlineExceeded')
})
