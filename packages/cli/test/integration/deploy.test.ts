/** `quorate deploy`, `init --service` and `doctor`, with a fake wrangler and an in-process cluster. */
import { writeFileSync } from 'node:fs'
import type { IncomingHttpHeaders } from 'node:http'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { ROOT_LOGIN_AGE_MS } from '../../../../src/limits.ts'
import { useCheapHashing } from '../../../../test/harness/hashing.ts'
import {
  deployed,
  ENVIRONMENT,
  MEMBERS,
  PASSWORD,
  SECRET,
  serve,
  setUp,
  variable,
} from './account.ts'
import type { Account, Binding } from './fake-wrangler.ts'

// `deploy` sleeps before it retries an address that is not known yet.
vi.mock('node:timers/promises', () => ({ setTimeout: vi.fn(async () => {}) }))

useCheapHashing()

test('the first deploy creates the Worker, a password, and the user that init binds as', async () => {
  const { dir, url, account, quorate, asRoot } = await setUp()
  writeFileSync(join(dir, 'wrangler.toml'), 'name = "app"\n')
  expect((await quorate('deploy', '--dry-run')).out).toContain('the Worker quorate does not exist')
  expect(account().live).toEqual([])

  const { out, err, code } = await quorate('deploy', '--regions', 'weur,enam,apac')
  expect(code, err).toBe(0)
  const { password, versions } = account()
  expect(password).toHaveLength(32)
  expect(versions.at(-1)?.bindings).toEqual([
    MEMBERS,
    variable('QUORATE_MEMBERS', 'm1,m2,m3'),
    variable('QUORATE_REGIONS', 'weur,enam,apac'),
    ENVIRONMENT,
    variable('QUORATE_AUTO_COMPACTION_MODE', 'revision'),
    variable('QUORATE_AUTO_COMPACTION_RETENTION', '1000000'),
    SECRET,
  ])
  expect((await quorate('put', 'a', '1', '--env', 'production')).err).toBe(
    `Target: production (${url})\n`,
  )
  expect((await quorate('put', 'a', '1', '--env', 'staging')).code).toBe(128)
  expect(out).toContain('Warm for an hour after each use: the voters of default.')
  expect(out).toContain(`\n  ${password}\n`)
  expect(out).toContain('quorate verify --env production\n')
  expect(out).toContain('quorate init --service quorate --app-user app\n')
  await asRoot('user add ann:secret')
  await asRoot('user grant-role ann app')
  const exitCodes = {
    'put A {}': 0,
    'put _quorate/schemas0 {}': 0,
    'get _ --from-key': 0,
    'put _quorate/schemas/shop/ {}': 1,
    'del _quorate/ --prefix': 1,
  }
  for (const [args, expected] of Object.entries(exitCodes)) {
    const result = await quorate('--endpoints', url, '--user', 'ann:secret', ...args.split(' '))
    expect(result.code, args).toBe(expected)
  }
  await quorate('init', '--service', '--yes')
  expect((await asRoot('doctor')).out).toContain('✓ wrangler.toml is configured correctly')
})

test("the app's Wrangler variables select the Worker, but do not reach wrangler", async () => {
  const { quorate } = await setUp(deployed(SECRET))
  vi.stubEnv('CLOUDFLARE_ENV', 'staging')
  vi.stubEnv('WRANGLER_CI_OVERRIDE_NAME', 'app')
  vi.stubEnv('WRANGLER_CI_MATCH_TAG', 'tag')
  const { out, err } = await quorate('deploy')
  expect(out, err).toContain('The Worker quorate-staging is deployed')
  expect(out).toContain('quorate init --service quorate-staging --env staging')
})

test("rotate-password uses the account of the app's environment", async () => {
  const { dir, asRoot, quorate } = await setUp({ ...deployed(), versions: [], live: [], id: 'own' })
  const env = { staging: { account_id: 'own' } }
  writeFileSync(join(dir, 'wrangler.json'), JSON.stringify({ account_id: 'shared', env }))
  vi.stubEnv('CLOUDFLARE_ENV', 'staging')
  await quorate('deploy')
  const { out, err } = await asRoot('rotate-password --name quorate-staging')
  expect(out, err).toContain('default: rotated')
})

test("deploy uses the account of the app's environment", async () => {
  const { dir, account, quorate } = await setUp({ ...deployed(SECRET), id: 'own' })
  const env = { staging: { account_id: 'own' }, production: {} }
  writeFileSync(join(dir, 'wrangler.json'), JSON.stringify({ account_id: 'shared', env }))
  // As in wrangler, the file takes precedence over the variable.
  vi.stubEnv('CLOUDFLARE_ACCOUNT_ID', 'own')
  expect((await quorate('deploy', '--env', 'production')).code).toBe(1)
  vi.stubEnv('CLOUDFLARE_ACCOUNT_ID', 'other')
  await quorate('deploy', '--env', 'staging')
  await quorate('deploy', '--env', 'staging', '--name', 'quorate')
  expect(account().live).toEqual([2])
  // A misspelled environment must not fall back to the top level's account.
  const { err } = await quorate('deploy', '--env', 'stagin', '--name', 'quorate')
  expect(err).toContain('has no environment "stagin"')
})

const keepWarmOf = ({ versions }: Account) =>
  versions.at(-1)?.bindings.find(({ name }) => name === 'QUORATE_KEEP_WARM')?.text

test("only production's Worker stays warm, until --keep-warm changes that", async () => {
  const { account, quorate } = await setUp()
  const deploy = async (...flags: string[]) => {
    const { out, err } = await quorate('deploy', '--env', 'staging', ...flags)
    return [keepWarmOf(account()), /^(No member stays warm|Warm.*?\.)/m.exec(out)?.[0] ?? err]
  }
  const warm = 'Warm for an hour after each use: the voters and replicas of shop.'
  expect(await deploy()).toEqual(['off', 'No member stays warm'])
  expect(await deploy('--keep-warm', 'shop+replicas')).toEqual(['shop+replicas', warm])
  expect(await deploy()).toEqual(['shop+replicas', warm])
  expect((await quorate('deploy', '--keep-warm', 'Off')).code).toBe(128)
})

test.each([
  [undefined, 'off'],
  ['quorate', undefined],
])('an upgrade of staging that binds to %s sets the variable to %s', async (service, expected) => {
  const { dir, account, quorate } = await setUp(deployed(SECRET))
  const staging = { services: [{ service, entrypoint: 'QuorateBinding' }] }
  writeFileSync(join(dir, 'wrangler.json'), JSON.stringify({ env: { staging } }))
  await quorate('deploy', '--env', 'staging')
  expect([account().live, keepWarmOf(account())]).toEqual([[1], expected])
})

test.each([
  [[], '', true],
  [[], 'production', true],
  [['staging'], '', true],
  [['staging'], 'staging', false],
  [['prod', 'prod-eu'], 'prod-eu', true],
  [['production', 'preprod'], 'preprod', false],
  [['production'], '', false],
])('with the environments %j, "%s" stays warm: %s', async (names, selected, isWarm) => {
  const { dir, quorate } = await setUp()
  const env = Object.fromEntries(names.map((name) => [name, {}]))
  writeFileSync(join(dir, 'wrangler.json'), JSON.stringify({ env }))
  const { out, code } = await quorate('deploy', '--env', selected, '--dry-run')
  expect([code, out.includes('QUORATE_KEEP_WARM=off')]).toEqual([0, !isWarm])
})

test('--replicas adds and removes read replicas, and keeps QUORATE_REPLICAS current', async () => {
  const { account, quorate, asRoot } = await setUp()
  const configured = () =>
    account()
      .versions.at(-1)
      ?.bindings.find(({ name }) => name === 'QUORATE_REPLICAS')?.text
  const listed = async (prefix = '') =>
    JSON.parse((await asRoot(`${prefix}replicas list -w json`)).out) as {
      region: string
      ID: string
    }[]
  expect((await quorate('deploy', '--replicas', 'wnam,oc')).out).toContain('Read replicas: oc')
  expect([configured(), account().versions.length]).toEqual(['oc,wnam', 2])

  expect((await asRoot('replicas remove oc')).err).toContain('QUORATE_REPLICAS="wnam"')
  await quorate('deploy', '--replicas', 'oc')
  const [second, ...others] = await listed()
  expect([second?.region, others]).toEqual(['oc', []])
  expect(configured()).toBe(`oc.${second?.ID}`)

  await asRoot('--cluster-name other deploy --replicas enam')
  expect(await listed('--cluster-name other ')).toMatchObject([{ region: 'enam' }])
  expect(configured()).toBe(`oc.${second?.ID}`)
  await asRoot('deploy --replicas none')
  expect([configured(), await listed()]).toEqual(['', []])
  await quorate('logout', '--env', 'production')
  expect((await quorate('deploy', '--replicas', 'oc')).err).toContain('--replicas needs')
})

test('doctor reports bindings whose calls the deployment would reject', async () => {
  const { dir, asRoot } = await setUp(deployed(SECRET))
  await asRoot('clusters create default')
  await asRoot('user add idle --no-password')
  const services = [undefined, { user: 'gone' }, { user: 'idle' }].map((props, i) => {
    return { binding: `Q${i}`, service: 'config', entrypoint: 'QuorateBinding', props }
  })
  writeFileSync(join(dir, 'wrangler.jsonc'), JSON.stringify({ services }))
  const { out, code } = await asRoot('doctor')
  expect(out).toMatch(/✗ .* Q0 has no props.user/)
  expect(out).toMatch(/✗ .* Q1 .* does not exist/)
  expect(out).toMatch(/✗ .* Q2 .* has no permissions/)
  expect(code).toBe(5)
})

test('a later deploy keeps bindings, variables, secrets, limits and workers.dev', async () => {
  const bindings = [
    MEMBERS,
    variable('QUORATE_MEMBERS', 'a,b,c'),
    variable('QUORATE_REGIONS', 'oc,me,afr'),
    variable('QUORATE_BACKUP_KEEP', '99'),
    variable('QUORATE_ENVIRONMENT', 'live'),
    { name: 'BACKUPS', type: 'r2_bucket', bucket_name: 'backups', jurisdiction: 'eu' },
    SECRET,
  ]
  const version = { bindings, script_runtime: { limits: { cpu_ms: 300_000 } } }
  const before = { versions: [version], live: [0], workersDev: false, password: PASSWORD }
  const { account, quorate } = await setUp(before)
  const { out } = await quorate('--password', 'another password', 'deploy')
  expect(account()).toEqual({ ...before, versions: [version, version], live: [1] })
  expect(out).toContain('--app-user app')

  expect((await quorate('deploy', '--regions', 'weur')).code).toBe(128)
  await quorate('deploy', '--regions', 'weur,enam,apac')
  expect(account().versions[2]?.bindings).toEqual(
    expect.arrayContaining(bindings.with(2, variable('QUORATE_REGIONS', 'weur,enam,apac'))),
  )
})

test('a later deploy never widens the permissions of the app user', async () => {
  const { asRoot } = await setUp(deployed(SECRET))
  await asRoot('deploy')
  expect((await asRoot('user list')).out).toBe('root\n')
  await asRoot('role add app')
  expect((await asRoot('deploy --app-user')).out).toContain('Created the user app')
  expect((await asRoot('role get app')).out).toBe('Role app\nKV Read:\nKV Write:\n')
  await asRoot('user revoke-role app app')
  expect((await asRoot('deploy --app-user')).out).toContain('already exists')
  expect((await asRoot('user get app')).out).toBe('User: app\nRoles:\n')
})

test('an existing Worker gets a password only on request', async () => {
  const { url, account, quorate } = await setUp(deployed())
  expect((await quorate('deploy')).out).toContain('has no root password')
  expect(account().password).toBe(undefined)
  const { out } = await quorate('--endpoints', url, '--password', PASSWORD, 'deploy')
  expect(account().password).toBe(PASSWORD)
  expect(out).toContain(`\n  it's $correct\n`)
})

const twoVersions = (...bindings: Binding[]) => [...deployed(SECRET).versions, { bindings }]

test.each<[string, Account]>([
  ['Cannot determine', { ...deployed(SECRET), failure: 10000 }],
  ['No single version', { versions: twoVersions(MEMBERS, SECRET), live: [0, 1] }],
  ['not a Quorate deployment', { versions: twoVersions(), live: [1] }],
  [
    'add or lose these bindings or secrets: QUORATE_ROOT',
    { versions: twoVersions(MEMBERS), live: [0] },
  ],
])('deploy stops rather than guess: %s', async (message, before) => {
  const { account, quorate } = await setUp(before)
  const { err, code } = await quorate('deploy')
  expect(err).toContain(message)
  expect(code).toBe(1)
  expect(account().live).toEqual(before.live)
})

test("deploy creates the binding's cluster, and the login follows it", async () => {
  const { dir, url, quorate, asRoot } = await setUp()
  const services = [{ service: 'config', entrypoint: 'QuorateBinding', props: { cluster: 'shop' } }]
  writeFileSync(join(dir, 'wrangler.json'), JSON.stringify({ services }))
  expect((await quorate('deploy', '--env', 'production')).out).toContain('The Worker config is')
  expect((await quorate('put', 'a', '1', '--env', 'production')).err).toBe(
    `Target: production (${url}, cluster shop)\n`,
  )
  expect((await asRoot('get a --cluster-name shop')).out).toBe('a\n1\n')
})

test('deploy saves no login for a Worker that the environment does not bind to', async () => {
  const { dir, quorate } = await setUp()
  const services = [{ service: 'config', entrypoint: 'QuorateBinding' }]
  writeFileSync(join(dir, 'wrangler.json'), JSON.stringify({ services }))
  expect((await quorate('deploy', '--name', 'other')).code).toBe(0)
  expect((await quorate('login')).out).toBe('')
})

test('a deploy to another account does not replace the saved login', async () => {
  const { dir, quorate } = await setUp()
  const services = [{ service: 'config', entrypoint: 'QuorateBinding' }]
  writeFileSync(join(dir, 'wrangler.json'), JSON.stringify({ services }))
  const real = await serve((_, response) => void response.end('{"token":"t"}'))
  await quorate('login', real, '--env', 'production', '--password', PASSWORD)
  const { code, err } = await quorate('deploy')
  expect((await quorate('login')).out).toContain(`production, ${real}, root`)
  expect([code, err]).toEqual([0, expect.stringContaining('another Cloudflare account')])
})

test('rejects invalid arguments before it deploys anything', async () => {
  const { quorate, account } = await setUp()
  expect((await quorate('deploy', '--regions', 'moon')).code).toBe(128)
  expect((await quorate('--password', 'short', 'deploy')).code).toBe(128)
  expect((await quorate('deploy', '--app-user', 'root')).code).toBe(128)
  expect(account().versions).toEqual([])
})

test('deploy pins a new Worker to a jurisdiction, and never changes it', async () => {
  const { account, quorate } = await setUp()
  const outside = await quorate('deploy', '--jurisdiction', 'eu', '--regions', 'weur,eeur,enam')
  expect(outside.err).toContain('region "enam" is outside the jurisdiction eu')
  const { code, err } = await quorate('deploy', '--jurisdiction', 'eu')
  expect(code, err).toBe(0)
  expect(err).toContain('Warning: 2 of 3 voters are in weur')
  expect(account().versions[0]?.bindings).toEqual(
    expect.arrayContaining([
      variable('QUORATE_REGIONS', 'weur,eeur,weur'),
      variable('QUORATE_JURISDICTION', 'eu'),
    ]),
  )
  const before = account()
  expect((await quorate('deploy', '--jurisdiction', 'none')).err).toContain('cannot be changed')
  expect((await quorate('deploy', '--regions', 'weur,eeur,oc')).err).toContain('is outside')
  expect(account()).toEqual(before)
})

/** Starts a deployment with the clusters `default`, `shop` and `tenant`, and the login `prod`. */
async function setUpRotation(vars: object = {}) {
  const fixture = await setUp(deployed(SECRET), vars)
  const { url, quorate, asRoot } = fixture
  const post = (cluster: string, path: string, body: object, authorization = '') =>
    fetch(`${url}/clusters/${cluster}/v3/${path}`, {
      method: 'POST',
      headers: authorization ? { authorization } : {},
      body: JSON.stringify(body),
    })
  const logIn = async (cluster: string, password: string) => {
    const response = await post(cluster, 'auth/authenticate', { name: 'root', password })
    return ((await response.json()) as { token?: string }).token
  }
  for (const name of ['default', 'shop', 'tenant'])
    expect((await asRoot(`clusters create ${name}`)).code).toBe(0)
  // Changing the password stores a hash, even if it is the root password.
  for (const [cluster, password] of Object.entries({ default: PASSWORD, tenant: 'their own' })) {
    const token = await logIn(cluster, PASSWORD)
    await post(cluster, 'auth/user/changepw', { name: 'root', password }, token)
  }
  for (const args of ['add ann:secret', 'add eve:secret', 'grant-role eve root'])
    expect((await asRoot(`user ${args} --cluster-name shop`)).code).toBe(0)
  await quorate('login', url, '--env', 'prod', '--password', PASSWORD)
  const rotate = (...flags: string[]) => quorate('rotate-password', '--env', 'prod', ...flags)
  const opens = async (cluster: string, token?: string) =>
    (await post(cluster, 'auth/user/list', {}, token)).ok
  return { ...fixture, post, logIn, opens, rotate }
}

const ROTATED = `default: rotated. Users with the root role: "root"
shop: rotated. Users with the root role: "eve", "root"
tenant: rotated. Users with the root role: "root"
`

test.each([
  ['simple tokens', {}],
  ['JWTs', { QUORATE_JWT_METHOD: 'HS256', QUORATE_JWT_KEY: 'k'.repeat(32) }],
])('after rotate-password, the old password and its %s open nothing', async (_, vars) => {
  const { url, account, gate, quorate, logIn, opens, rotate } = await setUpRotation(vars)
  const clusters = ['default', 'shop']
  const tokens = await Promise.all(clusters.map((cluster) => logIn(cluster, PASSWORD)))
  const open = () => Promise.all(clusters.map((cluster, i) => opens(cluster, tokens[i])))
  expect(await open()).toEqual([true, true])
  expect((await rotate()).err).toContain('pass --name')

  const steps: unknown[] = []
  let lagging = 2
  vi.mocked(sleep).mockImplementation(async (ms) => void steps.push(ms))
  gate.rejects = (path, { authorization }) => {
    if (authorization && !path.includes('/v3/')) steps.push(path)
    return account().password !== undefined && path === '/clusters' && lagging-- > 0 ? 401 : 0
  }
  const { out, err, code } = await rotate('--name', 'quorate')
  expect([code, out], err).toEqual([0, ROTATED])
  const { password = '' } = account()
  expect(err).toContain(`: ${password}\n`)
  expect(account().marker).toBeUndefined()
  // The list is read after the old requests have ended, because they could create a cluster.
  expect(steps.slice(-8, -2)).toEqual([
    '/clusters',
    ROOT_LOGIN_AGE_MS,
    '/rotation',
    2 * ROOT_LOGIN_AGE_MS,
    '/clusters',
    '/clusters/default/reset-root',
  ])
  expect(await open()).toEqual([false, false])
  for (const cluster of clusters) {
    expect(await logIn(cluster, PASSWORD)).toBeUndefined()
    expect(await opens(cluster, await logIn(cluster, password))).toBe(true)
  }
  expect(await logIn('tenant', 'their own')).toBeUndefined()
  const list = (...flags: string[]) => quorate('clusters', 'list', ...flags)
  expect((await list('--endpoints', url, '--user', `root:${PASSWORD}`)).code).toBe(1)
  expect((await list('--env', 'prod')).code).toBe(0)
})

test("rotate-password revokes root's API keys, and lists the others", async () => {
  const { quorate, opens, rotate } = await setUpRotation({})
  const keys = []
  for (const user of ['root', 'eve']) {
    const flags = ['--for', user, '--env', 'prod', '--cluster-name', 'shop']
    keys.push((await quorate('api-key', 'create', `of-${user}`, ...flags)).out.trim())
  }
  const { out, err } = await rotate('--name', 'quorate')
  const listed = '"eve", "root". API keys that still work: of-eve ("eve")'
  expect(out, err).toBe(ROTATED.replace('"eve", "root"', listed))
  expect(await Promise.all(keys.map((key) => opens('shop', key)))).toEqual([false, true])
})

test('rotate-password reports a cluster that it missed, and can be repeated', async () => {
  const { account, gate, logIn, opens, rotate } = await setUpRotation()
  const token = await logIn('shop', PASSWORD)
  gate.rejects = (path) => (/^\/clusters\/(default|shop)\//.test(path) ? 400 : 0)
  const failed = await rotate('--name', 'quorate')
  expect([failed.code, failed.err]).toEqual([1, expect.stringContaining('may still open')])
  gate.rejects = () => 0
  const { password = '' } = account()
  const { out, code } = await rotate('--name', 'quorate', '--new-password', password)
  expect([code, out]).toEqual([0, ROTATED])
  expect([await logIn('default', PASSWORD), await opens('shop', token)]).toEqual([undefined, false])
})

test("rotate-password fails if root's password is changed after each reset", async () => {
  const { account, gate, post, logIn, rotate } = await setUpRotation()
  let wasReset = false
  gate.rejects = async (path) => {
    if (wasReset) {
      wasReset = false
      const token = await logIn('shop', account().password ?? '')
      await post('shop', 'auth/user/changepw', { name: 'root', password: 'again' }, token)
    }
    wasReset = path === '/clusters/shop/reset-root'
    return 0
  }
  const { out, code } = await rotate('--name', 'quorate')
  const line = 'shop: one of these users keeps changing users or roles: eve, root'
  expect([code, out.split('\n')[1]]).toEqual([1, line])
})

test('rotate-password fails if it cannot end unfinished requests', async () => {
  const { gate, logIn, rotate } = await setUpRotation()
  gate.rejects = (path) => (path === '/rotation' ? 503 : 0)
  expect((await rotate('--name', 'quorate')).code).toBe(1)
  expect(await logIn('tenant', 'their own')).toBeUndefined()
})

test('a rotation that failed to set the secret can simply be run again', async () => {
  const { dir, account, logIn, rotate } = await setUpRotation()
  const reject = (rejectedSecret?: string) =>
    writeFileSync(join(dir, 'account.json'), JSON.stringify({ ...account(), rejectedSecret }))
  reject(SECRET.name)
  expect((await rotate('--name', 'quorate')).code).toBe(1)
  reject()
  const { out } = await rotate('--name', 'quorate')
  expect(out).toBe(ROTATED)
  expect(await logIn('default', account().password ?? '')).toBeDefined()
})

test('rotate-password changes no password unless the Worker serves the URL', async () => {
  const { account, gate, logIn, rotate } = await setUpRotation()
  gate.isOtherWorker = true
  const { err, code } = await rotate('--name', 'quorate')
  expect([code, err]).toEqual([1, expect.stringContaining('does not serve')])
  expect([account().password, account().marker]).toEqual([undefined, undefined])
  expect(await logIn('default', PASSWORD)).toBeDefined()
})

test("rotate-password does not replace another Worker's secret", async () => {
  const { account, quorate } = await setUp(deployed(SECRET))
  const endpoint = ['--endpoints', 'https://staging.me.workers.dev', '--password', PASSWORD]
  const { err } = await quorate('rotate-password', ...endpoint, '--name', 'quorate')
  expect([err, account().password]).toEqual([expect.stringContaining('belongs to'), undefined])
})

test('a service token gets the CLI past Access, and a login keeps it', async () => {
  const { url, gate, quorate, asRoot } = await setUp(deployed(SECRET))
  await asRoot('clusters create default')
  gate.rejects = (_, headers) =>
    `${headers['cf-access-client-id']} ${headers['cf-access-client-secret']}` === 'a.access b'
      ? 0
      : 302
  for (const line of ['put k v', 'clusters list'])
    expect((await asRoot(line)).err).toContain('Cloudflare Access blocked the request')
  const token = ['--service-token', 'a.access:b']
  expect((await quorate('--endpoints', url, ...token, 'put', 'k', 'v')).code).toBe(1)
  await quorate('login', url, '--env', 'prod', '--password', PASSWORD, ...token)
  for (const line of ['put k v', 'clusters list', 'upgrade status']) {
    const { err, code } = await quorate('--env', 'prod', ...line.split(' '))
    expect(code, err).toBe(0)
  }
  const seen: IncomingHttpHeaders[] = []
  const source = await serve(({ headers }, response) => {
    seen.push(headers)
    response.writeHead(400).end()
  })
  await quorate('--env', 'prod', '--cluster-name', 'new', 'migrate', '--from', source)
  expect(seen.map((headers) => headers['cf-access-client-secret'])).toContain(undefined)
  expect(JSON.stringify(seen)).not.toContain('cf-access')
})
