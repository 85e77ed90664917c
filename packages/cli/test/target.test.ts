/** Which cluster a command reaches, and with which credentials. */
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { Readable } from 'node:stream'
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { leafCommands } from '../scripts/docs.ts'
import { allLogins, loginPath } from '../src/logins.ts'
import { suggest } from '../src/output/shell.ts'
import { programWith } from '../src/program.ts'
import { beforeCommand } from '../src/target.ts'
import { quorate, serve } from './run.ts'

const KEY = `qk_1_${'a'.repeat(64)}`
const FLAG_KEY = `qk_1_${'b'.repeat(64)}`

let dir = ''

beforeEach(() => {
  const cwd = process.cwd()
  dir = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'quorate-target-')))
  vi.stubEnv('XDG_CONFIG_HOME', join(dir, 'config'))
  process.chdir(dir)
  return () => {
    vi.unstubAllEnvs()
    process.chdir(cwd)
    fs.rmSync(dir, { recursive: true })
  }
})

const run = (line: string) => quorate(line.split(' '))
const logIn = (url: string, env: string) => run(`login ${url} --env ${env} --password hunter22`)
const bound = (service: string, props = {}) => ({
  services: [{ service, entrypoint: 'QuorateBinding', props }],
})
const TWO = { name: 'app', env: { staging: bound('q-staging'), production: bound('q') } }
const failure = (text: string) => ({ code: 128, out: '', err: expect.stringContaining(text) })

function write(path: string, content: object | string): void {
  fs.mkdirSync(dirname(path), { recursive: true })
  fs.writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content))
}

function enterProject(name: string, config: object = TWO): void {
  write(join(dir, name, 'wrangler.json'), config)
  process.chdir(join(dir, name))
}

function setVariables(variables: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
}

/** A server that records requests, and rejects the password "wrong". */
async function server(environment?: string) {
  const requests: { path: string; body: string; authorization: string | undefined }[] = []
  const url = await serve(async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString()
    requests.push({ path: request.url ?? '', body, authorization: request.headers.authorization })
    if (environment) response.setHeader('quorate-environment', environment)
    if (body.includes('wrong')) response.writeHead(400).end('{"code":3,"message":"denied"}')
    else response.end('{"token":"t","header":{"revision":"1"}}')
  })
  const puts = () => requests.map(({ path }) => path).filter((path) => path.endsWith('/put'))
  return { url, requests, puts }
}

test('login saves only a verified password, privately, and never prints it', async () => {
  const { url } = await server()
  enterProject('app')
  expect((await run(`login ${url} --env staging --password wrong`)).code).toBe(1)
  expect(allLogins()).toEqual([])
  expect(JSON.stringify(await logIn(url, 'staging'))).not.toContain('hunter22')
  expect(allLogins().map((login) => fs.statSync(loginPath(login)).mode & 0o777)).toEqual([0o600])
  expect(fs.readdirSync('.')).toEqual(['wrangler.json'])
  await logIn(url, 'production')
  await run('logout --env production')
  expect((await run('login')).out).toBe(`staging, ${url}, root, ${process.cwd()}\n`)
  process.chdir(dir)
  await run(`logout ${url}`)
  expect(allLogins()).toEqual([])
})

test('a login belongs to one project, including its subfolders', async () => {
  const [first, second] = [await server(), await server()]
  await logIn(first.url, 'production')
  expect((await run('put a 1 --env production')).err).toBe(`Target: production (${first.url})\n`)
  enterProject('one')
  expect(await run('put a 1 --env production')).toEqual(failure('no saved login for production'))
  await logIn(second.url, 'production')
  write('.env', 'CLOUDFLARE_ENV=production')
  fs.mkdirSync('src')
  process.chdir('src')
  expect((await run('put a 1')).err).toBe(`Target: production (${second.url})\n`)
  // A copy in another folder, and then another app in the same folder.
  for (const [folder, name = ''] of [
    ['two', 'app'],
    ['one', 'other'],
  ] as const) {
    enterProject(folder, { ...TWO, name })
    expect(await run('put a 1 --env production')).toEqual(failure('no saved login'))
  }
  expect([first.puts().length, second.puts().length]).toEqual([1, 1])
})

test('in a copy of a project, the error names the login of the original', async () => {
  enterProject('one')
  await logIn((await server()).url, 'production')
  const key = { env: 'production', folder: process.cwd(), app: 'app' }
  enterProject('two')
  expect(await run('put a 1 --env production')).toEqual(
    failure(`${key.folder} has one. Run the command there, or see ${loginPath(key)}`),
  )
})

test('a login stops working when the environment binds to another Worker', async () => {
  const { url } = await server()
  enterProject('app', bound('old'))
  await logIn(url, 'production')
  enterProject('app', bound('new'))
  expect(await run('put a 1 --env production')).toEqual(failure('binds to the Worker new'))
  expect(await logIn('https://old.me.workers.dev', 'production')).toEqual(failure('belongs to old'))
})

test('in an app without environments, staging never reaches production', async () => {
  const { url, puts } = await server()
  enterProject('app', bound('q'))
  await logIn(url, 'production')
  expect(await run('put a 1 --env staging')).toEqual(failure('no saved login for staging'))
  setVariables({ QUORATE_ENDPOINTS: url, QUORATE_API_KEY: KEY })
  expect(await run('put a 1 --env staging')).toEqual(failure('no saved login for staging'))
  expect(puts()).toEqual([])
})

test('--env local overrides CLOUDFLARE_ENV, and never leaves this machine', async () => {
  const { url, puts } = await server()
  enterProject('app', { env: { staging: bound('q', { cluster: 'shop' }) } })
  write('.env', 'CLOUDFLARE_ENV=staging')
  expect(await run('put a 1')).toEqual(failure('use --env local'))
  expect((await run('put a 1 --env local --command-timeout 1ms')).err).toMatch(
    /^Target: the local cluster \(http:\/\/127.0.0.1:2379, cluster shop\)\n/,
  )
  setVariables({ QUORATE_ENDPOINTS: url })
  await run('put a 1 --env local')
  expect(puts()).toEqual(['/clusters/shop/v3/kv/put'])
  setVariables({ QUORATE_ENDPOINTS: 'https://prod.invalid' })
  expect(await run('put a 1 --env local')).toEqual(failure('is not the local cluster'))
})

test('QUORATE_ENDPOINTS stands in for a login only in CI, for the right deployment', async () => {
  const [staging, production] = [await server('staging'), await server('production')]
  enterProject('app')
  setVariables({ QUORATE_ENDPOINTS: staging.url })
  expect(await run('put a 1 --env staging')).toEqual(failure('only with QUORATE_API_KEY'))
  setVariables({ QUORATE_API_KEY: KEY })
  expect(await run('put a 1 --env production')).toEqual(failure('not production, but staging'))
  expect((await run('put a 1 --env staging')).err).toBe(`Target: staging (${staging.url})\n`)
  await logIn(production.url, 'production')
  expect((await run('put a 1 -e production')).err).toBe(`Target: production (${production.url})\n`)
  setVariables({ CLOUDFLARE_ENV: 'production' })
  expect(await run('put a 1')).toEqual(failure('Unset QUORATE_ENDPOINTS'))
  expect([staging.puts().length, production.puts().length]).toEqual([1, 1])
})

test('a saved password is not sent to another endpoint', async () => {
  const [own, other] = [await server(), await server()]
  await logIn(own.url, 'prod')
  expect(await run(`get a --env prod --endpoints ${other.url}`)).toEqual(failure('is not prod'))
  expect(await run(`verify ${other.url} --env prod`)).toEqual(failure('is not prod'))
  setVariables({ CLOUDFLARE_ENV: 'prod' })
  expect((await run(`put a 1 --endpoints ${other.url}`)).err).toBe(`Target: ${other.url}\n`)
  expect(other.requests).toMatchObject([{ path: '/v3/kv/put', authorization: undefined }])
})

test.each([
  ['put a 1 --profile prod', {}, '--profile has been replaced by --env'],
  ['put a 1', { QUORATE_PROFILE: 'prod' }, 'replaced by --env and CLOUDFLARE_ENV'],
  ['put a 1 --env=', {}, '--env is empty'],
  ['put a 1 --env staging --env production', {}, '--env is both'],
  ['put a 1 --env prod', {}, 'has no environment "prod"'],
  ['put a 1 --env ../a', {}, 'invalid environment'],
])('%s fails with %j', async (line, variables, message) => {
  enterProject('app')
  setVariables(variables)
  expect(await run(line)).toEqual(failure(message))
})

test.each([
  [{}, '', KEY],
  [{ QUORATE_API_KEY: `${KEY}\n` }, '', KEY],
  [{ QUORATE_USER: 'ann:pw' }, '', 't'],
  [{ QUORATE_USER: 'ann:pw' }, ` --api-key ${FLAG_KEY}`, FLAG_KEY],
  [{ CLOUDFLARE_ENV: 'prod' }, '', 't'],
  [{ CLOUDFLARE_ENV: 'prod' }, ` --api-key ${FLAG_KEY}`, FLAG_KEY],
])('with QUORATE_API_KEY, %j and %j, the credential is %j', async (variables, flags, expected) => {
  const { url, requests } = await server()
  await logIn(url, 'prod')
  setVariables({ QUORATE_API_KEY: KEY, QUORATE_ENDPOINTS: url, ...variables })
  expect((await run(`get a${flags}`)).code).toBe(0)
  expect(requests.at(-1)?.authorization).toBe(expected)
})

test('a suggested command has the same target as the one that ran', async () => {
  await logIn((await server()).url, 'prod')
  await run('get a --env prod --cluster-name eu')
  expect(suggest('config get shop/')).toMatch(/config get shop\/ --env prod --cluster-name eu$/)
  await run(`get a --endpoints ${(await server()).url}`)
  expect(suggest('config get shop/')).toMatch(/config get shop\/$/)
})

test('a user who changes their own password keeps a working login', async () => {
  const { url } = await server()
  await run(`login ${url} --env prod --user ann --password old`)
  const stdin = vi.spyOn(process, 'stdin', 'get')
  onTestFinished(() => stdin.mockRestore())
  const passwd = async (line: string) => {
    stdin.mockReturnValue(Readable.from([Buffer.from('new\n')]) as never)
    expect((await run(`user passwd ${line} --no-interactive`)).code).toBe(0)
  }
  await passwd('bob --env prod')
  await passwd('ann --env prod --cluster-name other')
  expect(allLogins()).toMatchObject([{ password: 'old' }])
  await passwd('ann --env prod')
  expect(allLogins()).toMatchObject([{ password: 'new' }])
})

test('a corrupt login is reported without its contents', async () => {
  write(loginPath({ env: 'prod' }), '{"password":hunter22')
  const { err } = await run('get a --env prod')
  expect(err).toContain('.json is not a valid login')
  expect(err).not.toContain('hunter22')
})

test('only these commands do not name their target before they start', async () => {
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  const silent: string[] = []
  for (const command of leafCommands(await programWith())) {
    stderr.mockClear()
    await beforeCommand(command)
    const group = command.parent?.parent ? `${command.parent.name()} ` : ''
    if (stderr.mock.calls.length === 0) silent.push(group + command.name())
  }
  stderr.mockRestore()
  const offline = 'create, dev, fault, init, etcd, logout, completion, snapshot status'
  const selfTargeted = 'login, deploy, doctor, verify, config publish'
  const reads = `get, watch, ls, tail, history, export, settle, version, config get, config history,
    config pull, config diff, lease timetolive, lease list, clusters list,
    member list, replicas list, endpoint health, endpoint status, endpoint hashkv, alarm list,
    upgrade status, snapshot save, auth status, user get, user list, role get, role list,
    api-key list`
  expect(silent.sort()).toEqual([offline, selfTargeted, reads].join().split(/,\s*/).sort())
})

describe('config publish with a command', { tags: 'slow' }, () => {
  /** Returns the result, and the CLOUDFLARE_ENV of the command if it ran. */
  async function release(flags: string, own = '') {
    write('schema.json', { type: 'object', properties: {} })
    fs.rmSync('ran', { force: true })
    const words = ['sh', '-c', 'printf %s "$CLOUDFLARE_ENV" > ran; exit 7', 'wrangler']
    const before = `config publish shop/ schema.json ${own}`.trim().split(' ')
    const result = await quorate([...before, '--', ...words, ...flags.split(' ')])
    return { ...result, ran: fs.existsSync('ran') && fs.readFileSync('ran', 'utf8') }
  }

  test.each([
    ['', 'no saved login for top-level'],
    ['--env staging', 'no saved login for staging'],
    ['-e=staging --dry-run=false', 'no saved login for staging'],
    ['--env stagin', 'has no environment "stagin"'],
    ['--env local', 'must be a deployment'],
    ['--e staging', 'no saved login for staging'],
    ['-estaging', 'cannot tell which deployment'],
    ['-c staging.toml', 'cannot tell which deployment'],
    ['--config=staging.toml', 'cannot tell which deployment'],
    ['--cwd other', 'cannot tell which deployment'],
    ['--name other', 'cannot tell which deployment'],
    ['--env-file .env.staging', 'cannot tell which deployment'],
    ['-- --dry-run', 'would ignore --dry-run'],
  ])('with "%s", it fails before the command runs', async (flags, message) => {
    enterProject('app')
    expect(await release(flags)).toEqual({ ...failure(message), ran: false })
  })

  test.each([
    [{ npm_config_env: 'staging' }, '', 'npm has kept --env'],
    [{ npm_config_env: 'true' }, 'staging', 'npm has kept --env'],
    [{ npm_config_dry_run: 'true' }, '', 'npm has kept --dry-run'],
    [{ npm_config_env: 'staging' }, '--env staging', 'no saved login for staging'],
  ])('with %j from npm and "%s", it does not deploy', async (variables, flags, message) => {
    enterProject('app')
    setVariables(variables)
    expect(await release(flags)).toEqual({ ...failure(message), ran: false })
  })

  test.each(['production', 'staging'])(
    'in an app without environments, it does not deploy the Worker app-%s',
    async (name) => {
      enterProject('app', { name: 'app', ...bound('q') })
      const expected = failure(`has no environment "${name}", so Wrangler`)
      expect(await release(`--env ${name}`)).toEqual({ ...expected, ran: false })
    },
  )

  test('if the cluster is down, it says how to deploy the same environment', async () => {
    enterProject('app')
    const own = '--env staging --endpoints 127.0.0.1:1 --command-timeout 1ms'
    const { err, ran } = await release('-c other.toml', own)
    expect(err).toContain('without publishing, run: CLOUDFLARE_ENV=staging npx sh -c')
    expect(ran).toBe(false)
  })

  test('a dry run needs no login, and has the exit code of the command', async () => {
    enterProject('app')
    expect(await release('--dryRun', '--env staging')).toMatchObject({ code: 7, ran: 'staging' })
    enterProject('plain', bound('q'))
    write('.env', 'CLOUDFLARE_ENV=staging')
    expect(await release('--dry-run', '--env production')).toMatchObject({ code: 7, ran: '' })
  })

  test("a build for staging does not publish to the top level's deployment", async () => {
    enterProject('app', { ...bound('q'), env: { staging: {} } })
    write('.wrangler/deploy/config.json', { configPath: '../../dist/wrangler.json' })
    write('dist/wrangler.json', { targetEnvironment: 'staging' })
    expect(await release('')).toEqual({ ...failure('was built for staging'), ran: false })
    expect(await release('', '--env production')).toEqual({
      ...failure('was built for staging'),
      ran: false,
    })
    write('dist/wrangler.json', {})
    expect(await release('--env staging')).toEqual({ ...failure('for the top level'), ran: false })
  })
})

test('doctor prints each way to get a login on its own line', async () => {
  enterProject('app')
  expect((await run('doctor --env staging')).out).toContain(
    '\n  To log in, run: quorate login <url> --env staging\n  If it has never been deployed,',
  )
})
