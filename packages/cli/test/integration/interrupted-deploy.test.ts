/**
 * Interrupts `quorate deploy` before and after each wrangler command and each request, and checks
 * what later runs may change.
 */
// @module-tag release
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { useCheapHashing } from '../../../../test/harness/hashing.ts'
import { deployed, PASSWORD, runCli, SECRET, setUp, variable } from './account.ts'
import { type Account, fakeWrangler } from './fake-wrangler.ts'

/** Reports whether the process has died by this point, such as `after secret put`. */
let isDead = (_point: string) => false

vi.mock('node:timers/promises', () => ({ setTimeout: vi.fn() }))
// Starting a process for each command would take minutes.
vi.mock('../../src/project/wrangler.ts', async (original) => {
  const real = await original<{ WranglerError: new (command: string, code: unknown) => Error }>()
  const runWrangler = async (_: unknown, args: string[], { input = '' } = {}) => {
    const command = args.slice(0, 2).join(' ')
    const pass = (when: string) => {
      if (!/status|view/.test(command) && isDead(`${when} ${command}`)) throw new Error('killed')
    }
    pass('before')
    const report = fakeWrangler(args, () => input)
    pass('after')
    if (report.type === 'command-failed') throw new real.WranglerError(command, report.code)
    return { stdout: report.stdout, reports: [report] }
  }
  return { ...real, runWrangler }
})

useCheapHashing()

const RETENTION = 'QUORATE_AUTO_COMPACTION_RETENTION'
const NOTE = 'keeps the last 1,000,000 revisions'
const GRANT = 'after /v3/auth/role/grant'

async function start(initial?: Account) {
  const fixture = await setUp(initial)
  const { dir, gate, asRoot } = fixture
  gate.isSingle = true
  let last = ''
  gate.rejects = (path) => {
    last = path
    return isDead(`before ${path}`) ? 400 : 0
  }
  gate.losesResponse = () => (isDead(`after ${last}`) ? 400 : 0)
  /** Kills a command at a point's name or number. Returns the name, or '' if it was not reached. */
  const interrupt = async (at: string | number, command: () => Promise<unknown>) => {
    let [count, reached] = [0, '']
    isDead = (point) => {
      if (point === at || count++ === at) reached ||= point
      return reached !== ''
    }
    vi.mocked(sleep).mockImplementation(async () => {
      if (reached) throw new Error('killed')
    })
    await command().catch((error) => expect(error.message).toBe('killed'))
    isDead = () => false
    vi.mocked(sleep).mockReset()
    return reached
  }
  /** Returns the number of permissions that a user has through the role of its name. */
  const permissions = async (user = 'app', cluster = 'default') => {
    const get = async (kind: string) =>
      JSON.parse((await asRoot(`${kind} get ${user} --cluster-name ${cluster} -w json`)).out)
    expect((await get('user')).roles).toEqual([user])
    return (await get('role')).perm?.length ?? 0
  }
  const changeMachine = () => vi.stubEnv('XDG_CONFIG_HOME', join(dir, 'other'))
  return { ...fixture, interrupt, permissions, changeMachine }
}

test.each(['the same', 'another'])(
  '%s machine finishes a first deploy from every point',
  async (machine) => {
    for (let at = 0; ; at++) {
      const { account, variables, quorate, interrupt, permissions, changeMachine } = await start()
      const point = await interrupt(at, () => quorate('deploy'))
      expect(point).not.toBe('')
      // The last step has cleared the record.
      if (point === 'after versions deploy') return expect(await permissions()).toBe(3)
      const { password } = account()
      if (machine === 'another') changeMachine()
      const { code, out, err } = await quorate('deploy')
      expect([code, await permissions()], `${point}: ${err}`).toEqual([0, 3])
      expect(out, point).toContain(NOTE)
      expect(out, point).toContain(`  ${account().password}\n`)
      if (password) expect(account().password === password, point).toBe(machine === 'the same')
      expect([variables().QUORATE_PENDING_SETUP, variables()[RETENTION]]).toEqual([
        undefined,
        '1000000',
      ])
      expect((await quorate('get', 'a', '--env', 'production')).code, point).toBe(0)
    }
  },
  300_000,
)

test.each([
  ['a cluster', 3],
  ['a user', 3],
  ["a user for the owner's role", 0],
])(
  'adding %s can be finished from every point',
  async (kind, expected) => {
    const { variables, asRoot, interrupt, permissions } = await start(deployed(SECRET))
    await asRoot('deploy')
    for (let at = 0, point = 'start'; point !== ''; at++) {
      const [user, cluster] = kind === 'a cluster' ? ['app', `c${at}`] : [`u${at}`, 'default']
      const line = user === 'app' ? `deploy --cluster-name ${cluster}` : `deploy --app-user ${user}`
      if (expected === 0) await asRoot(`role add ${user}`)
      point = await interrupt(at, () => asRoot(line))
      const { code, err } = await asRoot(line)
      expect([code, await permissions(user, cluster)], `${point}: ${err}`).toEqual([0, expected])
      expect([variables().QUORATE_PENDING_SETUP, variables()[RETENTION]]).toEqual([
        undefined,
        undefined,
      ])
    }
  },
  300_000,
)

test('one run is enough if each request fails before it takes effect, and again after', async () => {
  const { gate, quorate, permissions } = await start()
  const counts = new Map<string, number>()
  let count = 0
  gate.rejects = (path) => {
    count = (counts.get(path) ?? 0) + 1
    counts.set(path, count)
    return count % 3 === 1 ? 404 : 0
  }
  gate.losesResponse = () => (count % 3 === 2 ? 404 : 0)
  const { code, err } = await quorate('deploy', '--cluster-name', 'shop')
  Object.assign(gate, { rejects: () => 0, losesResponse: () => 0 })
  expect(code, err).toBe(0)
  expect(await permissions('app', 'shop')).toBe(3)
})

test('doctor fails until the setup is finished, which remembers its flags', async () => {
  const { variables, quorate, asRoot, interrupt, permissions } = await start()
  await interrupt(GRANT, () => quorate('deploy', '--app-user', 'web', '--replicas', 'oc'))
  const { code, out } = await asRoot('doctor')
  expect([code, out]).toEqual([5, expect.stringContaining('✗ A deploy has not finished')])
  expect((await quorate('deploy', '--app-user', 'other')).code).toBe(128)
  expect((await quorate('deploy')).out).toContain('Read replicas: oc')
  expect(await permissions('web')).toBe(3)
  expect((await asRoot('doctor')).out).not.toContain('has not finished')
  await quorate('deploy')
  expect(variables()[RETENTION]).toBe('1000000')
})

test('another machine does not replace a password that the owner chose', async () => {
  const { account, quorate, interrupt, changeMachine } = await start()
  await interrupt(GRANT, () => quorate('deploy', '--password', PASSWORD))
  changeMachine()
  expect([(await quorate('deploy')).code, account().password]).toEqual([1, PASSWORD])
  expect((await quorate('deploy', '--password', PASSWORD)).code).toBe(0)
})

test('an old record that a rollback brings back changes no password or permission', async () => {
  const { dir, account, quorate, asRoot, permissions, changeMachine } = await start()
  await quorate('deploy')
  await asRoot('role revoke-permission app _quorate/schemas0 --from-key')
  const before = account()
  writeFileSync(join(dir, 'account.json'), JSON.stringify({ ...before, live: [0] }))
  const { now } = Date
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 8 * 86_400_000)
  onTestFinished(() => clock.mockRestore())
  changeMachine()
  expect([(await quorate('deploy')).code, account().password]).toEqual([1, before.password])
  expect([(await asRoot('deploy')).code, await permissions()]).toEqual([0, 2])
})

test("compaction settings in the Worker's Wrangler file replace the default", async () => {
  const { dir } = await start()
  const { compactionVariables } = await vi.importActual<{
    compactionVariables: (folder: string) => object
  }>('../../src/deploy/compaction.ts')
  writeFileSync(join(dir, 'wrangler.toml'), `[vars]\n${RETENTION} = "24"\n`)
  expect(compactionVariables(dir)).toEqual({})
})

test('a rejection that waiting cannot fix is not retried', async () => {
  const { gate, asRoot } = await start(deployed(SECRET))
  let adds = 0
  gate.rejects = (path) => {
    if (path.endsWith('/member/add')) adds++
    return 0
  }
  const regions = 'wnam,enam,weur,eeur,apac,apac-ne,apac-se,oc,sam'
  const { code, err } = await asRoot(
    `deploy --cluster-name full --regions ${regions} --replicas oc`,
  )
  expect([code, adds], err).toEqual([1, 1])
})

/** Deploys in a terminal. Each prompt gets the next answer, and then the end of input. */
async function deployInTerminal(answers: string[], flags: string[] = [], ci = '') {
  vi.stubEnv('CI', ci)
  const stdin = Object.assign(new PassThrough(), { isTTY: true })
  stdin.on('resume', () => (answers.length > 0 ? stdin.write(`${answers.shift()}\n`) : stdin.end()))
  const spy = vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin as never)
  return await runCli(['deploy', ...flags], { isTTY: true }).finally(() => spy.mockRestore())
}

test.each([
  [['moon', ' ENAM'], [], '', 'enam,wnam,weur'],
  [[''], [], '', 'weur,enam,apac'],
  [['enam', 'worldwide', 'eeur'], ['--jurisdiction', 'eu'], '', 'eeur,weur,eeur'],
  [['enam'], [], 'true', 'weur,enam,apac'],
  [['enam'], ['--regions', 'oc'], '', 'oc'],
  [[], [], '', undefined],
])('the answers %j with flags %j and CI=%j deploy to %s', async (answers, flags, ci, regions) => {
  const { variables } = await start()
  const { err } = await deployInTerminal(answers, flags, ci)
  expect(variables().QUORATE_REGIONS, err).toBe(regions)
})

test('an interrupted or later deploy keeps the home, and does not ask for it', async () => {
  const { account, variables, quorate, interrupt } = await start()
  await interrupt(GRANT, () => quorate('deploy', '--home', 'weur'))
  for (const state of ['interrupted', 'finished']) {
    const before = account()
    expect((await quorate('deploy', '--home', 'enam')).err, state).toContain('Omit --home')
    expect(account()).toEqual(before)
    expect((await deployInTerminal([])).code, state).toBe(0)
  }
  const { notes } = JSON.parse((await quorate('deploy', '--home', 'weur', '-w', 'json')).out)
  expect(notes).toContain('Voters: weur (the first leader), eeur, enam.')
  expect(variables().QUORATE_REGIONS).toBe('weur,eeur,enam')
})

test('--home places a named cluster once', async () => {
  const { variables, quorate, asRoot } = await start(deployed(SECRET))
  const line = 'deploy --cluster-name shop --home'
  expect((await quorate(...line.split(' '), 'oc')).err).toContain("--home needs root's saved login")
  const codes = []
  for (const home of ['enam', 'enam', 'weur']) codes.push((await asRoot(`${line} ${home}`)).code)
  expect(codes).toEqual([0, 0, 128])
  expect((await asRoot('clusters list')).out).toMatch(/shop.*m1 in enam.*m2 in wnam.*m3 in weur/)
  expect(variables().QUORATE_REGIONS).toBeUndefined()
})

test("--home stays inside an existing Worker's jurisdiction", async () => {
  const { quorate } = await start(deployed(SECRET, variable('QUORATE_JURISDICTION', 'eu')))
  expect((await quorate('deploy', '--home', 'oc')).err).toContain('outside the jurisdiction eu')
  expect((await quorate('deploy', '--home', 'weur')).out).toContain('leader), eeur, weur.')
})
