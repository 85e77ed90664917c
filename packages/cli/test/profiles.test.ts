import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, test, vi } from 'vitest'
import { profileNames, profilePath, saveProfile } from '../src/profiles.ts'
import { quorate, serve } from './run.ts'

beforeEach(() => {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-profiles-'))
  vi.stubEnv('XDG_CONFIG_HOME', dir)
  return () => {
    vi.unstubAllEnvs()
    rmSync(dir, { recursive: true })
  }
})

/** A server that records request bodies, and rejects the password "wrong". */
async function server() {
  const bodies: string[] = []
  const url = await serve(async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString()
    bodies.push(body)
    if (body.includes('wrong')) response.writeHead(400).end('{"code":3,"message":"denied"}')
    else response.end('{"token":"t","header":{"revision":"1"}}')
  })
  return { url, bodies }
}

test('login saves only a verified password, privately, and never prints it', async () => {
  const { url, bodies } = await server()
  const login = ['login', url, '--profile', 'prod', '--password']
  expect((await quorate([...login, 'wrong'])).code).not.toBe(0)
  expect(profileNames()).toEqual([])
  expect(JSON.stringify(await quorate([...login, 'hunter22']))).not.toContain('hunter22')
  expect(statSync(profilePath('prod')).mode & 0o777).toBe(0o600)
  expect((await quorate(['profile', 'list'])).out).toBe(`prod, ${url}, default, root\n`)
  bodies.length = 0
  vi.stubEnv('QUORATE_PROFILE', 'prod')
  expect(await quorate(['get', 'a'])).toMatchObject({ code: 0, err: expect.stringContaining(url) })
  expect(bodies.join()).toContain('hunter22')
  await quorate(['profile', 'remove', 'prod'])
  expect(profileNames()).toEqual([])
})

test('a saved password is not sent to another endpoint', async () => {
  const { url, bodies } = await server()
  saveProfile('prod', { url: 'https://prod.invalid', user: 'root', password: 'hunter22' })
  expect((await quorate(['--profile', 'prod', '--endpoints', url, 'get', 'a'])).code).toBe(128)
  expect((await quorate(['--profile', 'prod', 'verify', url])).err).toContain('only for')
  vi.stubEnv('QUORATE_PROFILE', 'prod')
  expect((await quorate(['--endpoints', url, 'get', 'a'])).code).toBe(0)
  expect(bodies).toHaveLength(1)
  expect(bodies.join()).not.toContain('hunter22')
})

test.each([
  [{}, [], 'key'],
  [{ QUORATE_API_KEY: 'key\n' }, [], 'key'],
  [{ QUORATE_USER: 'ann:pw' }, [], 't'],
  [{ QUORATE_USER: 'ann:pw' }, ['--api-key', 'flag'], 'flag'],
  [{ QUORATE_PROFILE: 'prod' }, [], 't'],
  [{ QUORATE_PROFILE: 'prod' }, ['--api-key', 'flag'], 'flag'],
  [{ QUORATE_PROFILE: 'open' }, [], undefined],
])('with QUORATE_API_KEY, %j and %j, the credential is %j', async (variables, flags, expected) => {
  let authorization: string | undefined
  const url = await serve((request, response) => {
    ;({ authorization } = request.headers)
    response.end('{"token":"t","header":{"revision":"1"}}')
  })
  saveProfile('prod', { url, user: 'root', password: 'hunter22' })
  saveProfile('open', { url })
  const target = 'QUORATE_PROFILE' in variables ? {} : { QUORATE_ENDPOINTS: url }
  for (const [name, value] of Object.entries({ QUORATE_API_KEY: 'key', ...target, ...variables }))
    vi.stubEnv(name, value)
  expect((await quorate(['get', 'a', ...flags])).code).toBe(0)
  expect(authorization).toBe(expected)
})

test('a corrupt profile is reported without its contents', async () => {
  saveProfile('prod', { url: 'https://prod.invalid' })
  writeFileSync(profilePath('prod'), '{"password":hunter22')
  const { err } = await quorate(['--profile', 'prod', 'get', 'a'])
  expect(err).toContain('prod.json is not a valid profile')
  expect(err).not.toContain('hunter22')
})
