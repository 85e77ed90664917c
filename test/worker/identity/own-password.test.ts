/** A user changes their own password. permissions/matrix.test.ts covers who may do that. */
// @module-tag slow
import '../../harness/digest.ts'
import { afterEach, expect, onTestFinished, test } from 'vitest'
import {
  OWN_PASSWORD_BURST,
  OWN_PASSWORD_INTERVAL_MS,
  USER_LOGIN_BURST,
} from '../../../src/limits.ts'
import { forgetLocation } from '../../../src/worker/routing/cluster-locations.ts'
import { Cluster } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { Deployment, REMOTE_ORIGIN, uniqueName, withToken } from '../deployment.ts'

useCheapHashing()
afterEach(() => forgetLocation('default', null))

const PASSWORD = 'the root password'
const CHANGE = '/v3/auth/user/changepw'

async function setUp() {
  const d = new Deployment({ QUORATE_ROOT_PASSWORD: PASSWORD }, REMOTE_ORIGIN, new Cluster())
  onTestFinished(() => d.cluster.dispose())
  await d.ok('/clusters/default', {}, withToken(`Basic ${b64(`root:${PASSWORD}`)}`))
  const root = withToken(await d.login('root', PASSWORD))
  const name = uniqueName()
  await d.ok('/v3/auth/user/add', { name, password: 'old' }, root)
  const token = await d.login(name, 'old')
  /** Returns `ok`, or the error's reason. */
  const outcome = async (path: string, body: object, as: string | null) => {
    const response = await d.post(path, body, as === null ? {} : withToken(as))
    return response.ok ? 'ok' : response.headers.get('quorate-reason')
  }
  const change = (current: string, fields: object, as = token) =>
    outcome(CHANGE, { name, quorate_current_password: current, ...fields }, as)
  const logIn = (password: string) => outcome('/v3/auth/authenticate', { name, password }, null)
  return { d, root, name, token, outcome, change, logIn }
}

test('needs the current password, and ends the old logins', async () => {
  const { token, outcome, change, logIn } = await setUp()
  expect(await change('', { password: 'new' })).toBe('permissionDenied')
  expect(await change('wrong', { password: 'new' })).toBe('authFailed')
  expect(await change('old', { hashedPassword: b64('$quorate-owner$') })).toBe('invalidArgument')
  expect(await change('old', { password: 'new' })).toBe('ok')
  expect([await logIn('old'), await logIn('new')]).toEqual(['authFailed', 'ok'])
  expect(await outcome('/v3/maintenance/status', {}, token)).toBe('invalidAuthToken')
})

test('a stolen token guesses the password no faster than a login', async () => {
  const { change } = await setUp()
  const outcomes = new Set<unknown>()
  for (let i = 0; i < 3 * USER_LOGIN_BURST; i++)
    outcomes.add(await change(`guess ${i}`, { password: 'new' }))
  expect([...outcomes]).toEqual(['authFailed', 'tooManyAttempts'])
})

test('a user cannot keep changing the auth revision, which would lock out others', async () => {
  const { d, name, change } = await setUp()
  const again = async () => change('old', { password: 'old' }, await d.login(name, 'old'))
  for (let i = 0; i < OWN_PASSWORD_BURST; i++) expect(await again()).toBe('ok')
  expect(await again()).toBe('tooManyPasswordChanges')
  d.cluster.run(OWN_PASSWORD_INTERVAL_MS)
  expect(await again()).toBe('ok')
})
