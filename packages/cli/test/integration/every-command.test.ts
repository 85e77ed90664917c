/**
 * Runs every command against the deployed shape. The list comes from the command tree, so a new
 * command fails this test until it has a row. Each row sets up what it needs.
 */
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { Alarm, MemberList, Status } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { launch, root } from '../../../../test/harness/processes.ts'
import { programWith } from '../../src/program.ts'
import { quorate } from '../run.ts'
import { ANN, PASSWORD, ROOT, startDeployed } from './deployment.ts'
import { startProxy } from './faulty-proxy.ts'

const BIN = join(root, 'packages/cli/bin/quorate.js')
const MEMBERS = ['m1', 'm2', 'm3', 'replica-oc']

/** The commands that have no row, and why. */
const WITHOUT_ROW: Readonly<Record<string, string>> = {
  create: 'only writes files',
  init: 'only writes files',
  completion: 'only prints a script',
  dev: 'starts its own cluster',
  etcd: 'starts its own cluster',
  deploy: 'creates this shape in deploy.test.ts',
  'rotate-password': 'needs wrangler, and runs in deploy.test.ts',
  fault: 'needs a process per member, and runs in runbooks.test.ts',
}

const { url, dir, q } = await startDeployed(afterAll)
vi.stubEnv('QUORATE_ENDPOINTS', url)
/** The command lines that the current test has run. */
let lines: string[] = []

/** Runs a command in this process. */
function attempt(line: string) {
  lines.push(line)
  return quorate(line.split(' '))
}

/** Runs a command that must succeed, and returns its stdout. */
async function run(line: string): Promise<string> {
  const { out, err, code } = await attempt(line)
  expect(code, `${line}\n${out}${err}`).toBe(0)
  return out
}

const asAnn = (line: string) => run(`${line} --user ${ANN}`)
const json = async (line: string) => JSON.parse(await run(`${line} -w json`))

/** Runs a command in its own process, for stdin. Returns its stdout. */
async function pipe(line: string, input: string): Promise<string> {
  lines.push(line)
  const running = promisify(execFile)(process.execPath, [BIN, ...line.split(' ')], { cwd: dir })
  running.child.stdin?.end(input)
  return (await running).stdout
}

/** Runs a command that does not end by itself, until it prints `expected`. */
async function stream(line: string, expected: string, trigger = async (): Promise<unknown> => 0) {
  lines.push(line)
  const { child, output } = launch(process.execPath, [BIN, ...line.split(' '), '--user', ANN])
  onTestFinished(() => void child.kill('SIGKILL'))
  await expect.poll(() => trigger().then(output)).toContain(expected)
}

async function idOf(name: string): Promise<string> {
  const { members } = await q.call(MemberList, { linearizable: true })
  return members.find((member) => member.name === name)?.ID.toString(16) ?? ''
}

/** Returns the members in the lines of a command that ran with `--cluster`. */
const membersIn = (output: string) => output.match(/(?<=\/members\/)[\w-]+/g)?.sort()
const textOf = async (key: string) => (await q.get(key))?.text()
const newLease = async () => /^lease (\w+)/.exec(await asAnn('lease grant 600'))?.[1] ?? ''
const newBackup = async (flags = '') => String((await json(`backup${flags}`)).key)

/** Creates a cluster with one member, in which the key `k` is `v`. Returns the flag to select it. */
async function newCluster(name: string): Promise<string> {
  await run(`clusters create ${name} --regions weur`)
  await run(`put k v --cluster-name ${name}`)
  return `--cluster-name ${name}`
}

/** Each key lists the commands that its row runs and checks. */
const ROWS: Readonly<Record<string, () => Promise<void>>> = {
  async 'cache-lifetime, settle'() {
    // This row is first, so that the settled writes of the others do not wait.
    expect(await run('cache-lifetime 0s')).toContain('cache lifetime: 0 ms')
    const { revision } = await q.put('settled', 'yes')
    expect(await asAnn(`settle ${revision}`)).toBe(`settled revision ${revision}\n`)
    const atReplica = `--endpoints ${url}/members/replica-oc --consistency s`
    expect(await asAnn(`get settled ${atReplica}`)).toBe('settled\nyes\n')
  },
  async 'put, get, del'() {
    await asAnn('put a 1 --settle')
    expect(await asAnn('get a')).toBe('a\n1\n')
    expect(await asAnn('del a')).toBe('1\n')
    expect(await textOf('a')).toBe(undefined)
  },
  async increment() {
    expect(await asAnn('increment stock --ttl 600')).toBe('1\n')
    expect(await json('increment stock -1 --min 0')).toMatchObject({ value: 0 })
    const { err, code } = await attempt('increment stock -1 --min 0')
    expect([code, err]).toEqual([1, expect.stringContaining('below its min')])
    expect(await asAnn('increment stock -5 --min -5 -m oversold')).toBe('-5\n')
    expect((await q.get('stock'))?.lease).not.toBe(0n)
  },
  async txn() {
    const input = '\nput txn 1\nincrement txns -2\n\n\n'
    expect(await pipe(`txn --user ${ANN}`, input)).toBe('SUCCESS\n\nOK\n\n-2\n')
    expect(await textOf('txn')).toBe('1')
  },
  async 'watch, tail'() {
    const put = () => q.put('live/a', 'news')
    await Promise.all([stream('watch live/a', 'news', put), stream('tail live/', 'news', put)])
  },
  async 'lease grant, lease list, lease keep-alive, lease timetolive, lease revoke'() {
    const id = await newLease()
    await asAnn(`put leased x --lease ${id}`)
    expect(await asAnn('lease list')).toContain(id)
    expect(await asAnn(`lease keep-alive ${id} --once`)).toContain('keepalived with TTL(600)')
    expect(await asAnn(`lease timetolive ${id} --keys`)).toContain('[leased]')
    await asAnn(`lease revoke ${id}`)
    expect(await textOf('leased')).toBe(undefined)
  },
  async 'ls, history, rollback'() {
    const { revision } = await q.put('tree/a', 'old')
    await asAnn('put tree/a new')
    expect(await asAnn('ls tree/')).toBe('tree/ (1)\n└─ a\n')
    expect(await asAnn('history tree/a')).toMatch(/ann\n.*new\n.*root\n.*old\n$/)
    expect(await asAnn('history tree/a --diff')).toContain('old → new\n')
    await asAnn(`rollback tree/a --to ${revision} --yes --settle`)
    expect(await textOf('tree/a')).toBe('old')
  },
  async 'import, export'() {
    const file = join(dir, 'keys.json')
    writeFileSync(file, '{"limit":{"$text":"max 5"}}')
    await asAnn(`import ${file} files/ --settle`)
    expect(await textOf('files/limit')).toBe('max 5')
    await q.put('files/limit', 'max 6')
    await asAnn(`export files/ --output ${file}`)
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({ limit: { $text: 'max 6' } })
  },
  async 'config publish, config set, config get, config pull, config diff, config push, config history, config rollback'() {
    const [schema, file] = [join(dir, 'schema.json'), join(dir, 'shop.json')]
    writeFileSync(schema, '{"properties":{"banner":{"type":"string"}}}')
    // These are the permissions that the guide gives to a CI user.
    for (const line of [
      'user add ci:deploys',
      'role add ci',
      'role grant-permission ci read shop/ --prefix',
      'user grant-role ci ci',
    ])
      await run(line)
    const publish = `config publish shop/ ${schema} --user ci:deploys`
    expect((await attempt(publish)).err).toContain('you may not write _quorate/schemas/shop/')
    await run('role grant-permission ci write _quorate/schemas/shop/')
    expect(await run(publish)).toBe('+ shop/banner  a string\n')
    await asAnn('config set shop/ banner=1 -m first --settle')
    await asAnn(`config pull shop/ ${file}`)
    const diff = `config diff shop/ ${file} --user ci:deploys`
    expect((await attempt(diff)).err).toContain('ROLE readwrite _quorate/pushes/shop/')
    await run('role grant-permission ci read _quorate/pushes/shop/')
    await run(diff)
    // A push needs write permission for its record too, and so does its dry run.
    writeFileSync(file, '{"banner":"draft"}')
    await run('role grant-permission ci write shop/banner')
    const dryRun = `config push shop/ ${file} --overwrite banner --dry-run --user ci:deploys`
    expect((await attempt(dryRun)).err).toContain('permission denied')
    await asAnn(`config pull shop/ ${file} --overwrite banner`)
    await run(`config push shop/ ${file} --yes --settle`)
    const [revision] = (await asAnn('config history shop/ --limit 1')).split(' ')
    // Permission for one field is enough to change it.
    await run('role revoke-permission ci shop/ --prefix')
    await run('role grant-permission ci readwrite shop/banner')
    await run('config set shop/ banner=2 --user ci:deploys')
    expect(await run('config get shop/ banner --user ci:deploys')).toBe('2\n')
    await asAnn(`config rollback shop/ --to ${revision}`)
    expect(await asAnn('config get shop/')).toBe('banner = "1"\n')
  },
  async 'lock, elect'() {
    await Promise.all([stream('lock door', 'door/'), stream('elect chair ann', '\nann\n')])
    expect([await q.count({ prefix: 'door/' }), await q.count({ prefix: 'chair/' })]).toEqual([
      1, 1,
    ])
  },
  async 'compaction, defrag'() {
    await q.put('compacted', '1')
    const { revision } = await q.put('compacted', '2')
    await run(`compaction ${revision} --physical`)
    expect((await attempt(`get compacted --rev ${revision - 1n}`)).err).toContain('compacted')
    expect(membersIn(await run('defrag --cluster'))).toEqual(MEMBERS)
  },
  async 'endpoint health, endpoint status, endpoint hashkv'() {
    const { revision } = await q.put('hashed', '1', { settle: true })
    expect(membersIn(await asAnn('endpoint health --cluster'))).toEqual(MEMBERS)
    // The password is read once, although the command calls every member.
    const status = await pipe('endpoint status --cluster --user root', `${PASSWORD}\n`)
    expect(membersIn(status)).toEqual(MEMBERS)
    const hashes = await run(`endpoint hashkv --cluster --rev ${revision}`)
    expect(membersIn(hashes)).toEqual(MEMBERS)
    expect(new Set(hashes.match(/, \d+,/g)).size).toBe(1)
  },
  async 'alarm list, alarm disarm'() {
    await q.call(Alarm, { action: 'ACTIVATE', memberID: 5n, alarm: 'NOSPACE' })
    await q.call(Alarm, { action: 'ACTIVATE', memberID: 0n, alarm: 'CORRUPT' })
    const listed = await asAnn('alarm list')
    expect(listed.split('\n').sort()).toEqual([
      '',
      'memberID:0 alarm:CORRUPT',
      'memberID:5 alarm:NOSPACE',
    ])
    expect(await run('alarm disarm')).toBe(listed)
    expect(await run('alarm list')).toBe('')
  },
  async doctor() {
    for (const out of [await asAnn('doctor'), await pipe('doctor --user root', `${PASSWORD}\n`)]) {
      expect(out).toContain('✓ Unauthenticated requests are rejected')
      expect(out).toContain('✓ The cluster has a quorum')
      expect(out).toContain('✓ 3 members: the cluster tolerates the loss of 1')
      expect(out).not.toMatch(/✗|replica/)
    }
  },
  async verify() {
    let tested: unknown
    const proxy = await startProxy(url, async ({ path, forward }) => {
      const [, cluster] = /^(\/clusters\/verify-[^/]+)\/members\/m1\/metrics/.exec(path) ?? []
      if (cluster !== undefined) tested = JSON.parse(await text(await forward(cluster))).members
      return undefined
    })
    onTestFinished(proxy.close)
    const { checks } = await json(`verify ${proxy.url} --only placement,round-trips`)
    expect(tested).toEqual([
      { name: 'm1', region: 'weur' },
      { name: 'm2', region: 'enam' },
      { name: 'm3', region: 'apac' },
      { name: 'replica-oc', region: 'oc', learner: true },
    ])
    const [placement, roundTrips] = checks
    expect(placement.summary).toContain('m1 in weur, m2 in enam, m3 in apac, replica-oc in oc')
    expect(roundTrips.figures.members.map(({ name }: { name: string }) => name)).toEqual(MEMBERS)
  },
  async recover() {
    const { err, code } = await attempt('recover --yes')
    expect(err).toMatch(/replica-oc +last log index \d.*not a voter/)
    expect([code, err]).toEqual([1, expect.stringContaining('still has a quorum (3 of 3 voters)')])
  },
  async 'move-leader'() {
    for (const name of ['m2', 'm3']) {
      const id = await idOf(name)
      // The second time, this endpoint is not the leader.
      await run(`move-leader ${id} --endpoints ${url}/members/m1`)
      await expect.poll(async () => (await q.call(Status, {})).leader.toString(16)).toBe(id)
    }
  },
  async 'member add, member update, member promote, member list, member remove'() {
    await run('member add m4 --learner --peer-urls http://m4.enam:2380')
    await expect.poll(() => idOf('m4')).not.toBe('')
    const id = await idOf('m4')
    await run(`member update ${id} --peer-urls http://m4.enam:2381`)
    await expect.poll(async () => (await attempt(`member promote ${id}`)).code).toBe(0)
    expect(await asAnn('member list')).toContain(`${id}, started, m4, http://m4.enam:2381, , false`)
    await run(`member remove ${id}`)
    expect(await idOf('m4')).toBe('')
  },
  async 'replicas add, replicas list, replicas remove'() {
    await run('replicas add sam')
    await expect.poll(() => asAnn('replicas list')).toMatch(/^oc, .* started\nsam, .* started\n$/)
    await run('replicas remove sam')
    expect(await idOf('replica-sam')).toBe('')
  },
  async 'upgrade status, upgrade finalize'() {
    const [{ members }] = (await json('upgrade status')).clusters
    expect(members.map(({ name }: { name: string }) => name).sort()).toEqual(MEMBERS)
    expect(await run('upgrade finalize --yes')).toMatch(/^default: format \d+, finalized/)
  },
  async 'clusters create, clusters list, clusters delete'() {
    const prod = await newCluster('prod')
    expect(await run('clusters list')).toContain('prod, ready, m1 in weur\n')
    expect(await run(`endpoint status --cluster ${prod}`)).toContain('/clusters/prod/members/m1')
    expect((await attempt(`clusters list --user ${ANN}`)).err).toContain('with --user root')
    expect((await attempt('clusters delete prod')).err).toContain('Nothing was deleted')
    expect(await run('clusters delete prod --yes')).toBe('Deleted cluster prod\n')
    expect(await run('clusters list')).not.toContain('prod')
  },
  async 'backup, restore, rebuild'() {
    const tenant = await newCluster('tenant')
    const [owners, ofDefault] = [await newBackup(` ${tenant}`), await newBackup()]
    // The cluster's admin changes root's password, destroys the data, and backs that up.
    await pipe(`user passwd root --no-interactive ${tenant}`, 'of-the-admin')
    const admin = `${tenant} --user root:of-the-admin`
    await run(`del k ${admin}`)
    const admins = await newBackup(` ${admin}`)
    for (const flags of [tenant, admin])
      expect(await run(`backup --list ${flags}`)).toBe(`${admins}\n${owners}\n`)

    await run('clusters delete tenant --yes')
    expect(await run(`rebuild ${ofDefault}`)).toContain(`tenant: restored: ${owners}`)
    expect(await run(`get k ${tenant}`)).toBe('k\nv\n')
    await run(`restore ${owners} --cluster-name copy --regions weur`)
    expect(await run('get k --cluster-name copy')).toBe('k\nv\n')
  },
  async 'api-key create, api-key list, api-key revoke'() {
    const keyed = await newCluster('keyed')
    await run(`user allow job jobs/ --no-password ${keyed}`)
    const key = (await run(`api-key create nightly --for job ${keyed}`)).trim()
    expect(await run(`api-key list ${keyed}`)).toMatch(/^nightly, job, 2\S+Z\n$/)
    await run(`put jobs/a 1 --api-key ${key} ${keyed}`)
    expect((await attempt(`get k --api-key ${key} ${keyed}`)).err).toContain('permission denied')
    const backup = await newBackup(` ${keyed}`)
    expect((await attempt(`api-key revoke ${key} ${keyed}`)).err).toContain('not the key itself')
    await run(`api-key revoke nightly ${keyed}`)
    const { err } = await attempt(`get jobs/a --api-key ${key} ${keyed}`)
    expect(err).toContain('invalid auth token\nAn API key works only in its own cluster')

    const copy = '--cluster-name keyed-copy'
    expect(await run(`restore ${backup} ${copy} --regions weur`)).toContain(': nightly ("job")\n')
    expect(await run(`get jobs/a --api-key ${key} ${copy}`)).toBe('jobs/a\n1\n')
  },
  async 'snapshot save, snapshot status, snapshot restore'() {
    const file = join(dir, 'saved.db')
    const { revision } = await q.put('saved', 'yes', { settle: true })
    await run(`snapshot save ${file}`)
    expect((await json(`snapshot status ${file}`)).revision).toBeGreaterThanOrEqual(revision)
    await run(`snapshot restore ${file} --cluster-name saved --regions weur`)
    expect(await asAnn('get saved --cluster-name saved')).toBe('saved\nyes\n')
  },
  async migrate() {
    const [old, file] = [await newCluster('old'), join(dir, 'old.db')]
    for (const line of ['put b 1', 'del b', 'compaction 3', 'put k 4', `snapshot save ${file}`])
      await run(`${line} ${old}`)
    const hashes = []
    for (const [i, from] of [`${url}/clusters/old`, file].entries()) {
      const target = `--cluster-name new${i}`
      const flags = `--from ${from} --from-user ${ROOT} --regions weur`
      hashes.push((await json(`migrate ${flags} ${target}`)).hash)
      expect(await run(`get k ${target}`)).toBe('k\n4\n')
    }
    expect(hashes).toEqual([expect.any(Number), hashes[0]])
  },
  async 'login, logout'() {
    vi.stubEnv('QUORATE_USER', '')
    vi.stubEnv('QUORATE_ENDPOINTS', '')
    onTestFinished(() => void vi.stubEnv('QUORATE_USER', ROOT).stubEnv('QUORATE_ENDPOINTS', url))
    const login = `login ${url} --env production --password`
    expect((await attempt(`${login} wrong`)).err).toContain('authentication failed')
    expect(await run('login')).toBe('')
    await run(`${login} ${PASSWORD}`)
    expect(await run('login')).toBe(`production, ${url}, root, ${process.cwd()}\n`)
    expect(await run('clusters list --env production')).toContain('default, ready')
    expect(membersIn(await run('endpoint status --cluster --env production'))).toEqual(MEMBERS)
    await run('logout --env production')
    expect((await attempt('ls --env production')).err).toContain('no saved login for production')
  },
  async 'user add, user list, user passwd, user delete'() {
    await run('user add bob:first')
    expect(await run('user list')).toContain('bob\n')
    await pipe('user passwd bob --no-interactive', 'second')
    await pipe('user passwd bob --no-interactive --user bob:second', 'third')
    expect(await run('user get bob --user bob:third')).toBe('User: bob\nRoles:\n')
    await run('user delete bob')
    expect(await run('user list')).not.toContain('bob')
  },
  async 'role add, role grant-permission, role get, role revoke-permission, role list, role delete'() {
    await run('role add reader')
    await run('role grant-permission reader read shop/ --prefix')
    expect(await run('role get reader')).toContain('(prefix shop/)')
    await run('role revoke-permission reader shop/ --prefix')
    expect(await run('role get reader')).not.toContain('shop/')
    expect(await run('role list')).toContain('reader\n')
    await run('role delete reader')
    expect(await run('role list')).not.toContain('reader')
  },
  async 'user allow'() {
    await pipe('user allow eve team/ --no-interactive', 'secret')
    const asEve = async (line: string) => (await attempt(`${line} --user eve:secret`)).code
    expect([await asEve('put team/a 1'), await asEve('put team0 1')]).toEqual([0, 1])
    expect(await run('user allow eve team/ --read-only')).toBe(
      'User eve has the roles: read:team/\n',
    )
    expect([await asEve('get team/a'), await asEve('put team/a 2')]).toEqual([0, 1])
    expect((await attempt('user allow Eve@Example.com team/')).err).toContain('has no password')
    for (let i = 0; i < 2; i++)
      expect(await json('user allow Eve@Example.com team/')).toEqual({
        user: 'eve@example.com',
        roles: ['readwrite:team/'],
      })
    expect((await attempt('get team/a --user eve@example.com:')).err).toContain('failed')
    await run('user allow eve team/a')
    expect([await asEve('put team/a 3'), await asEve('put team/ab 3')]).toEqual([0, 1])
    await run('role grant-permission read:team/ read secret')
    expect((await attempt('user allow eve team')).err).toContain('must end with "/"')
    expect((await attempt('user allow ann team/ --read-only')).err).toContain('other permissions')
  },
  async 'user revoke-role, user grant-role, user get'() {
    await run('user revoke-role ann app')
    expect((await attempt(`get a --user ${ANN}`)).err).toContain('permission denied')
    await run('user grant-role ann app')
    expect(await asAnn('user get ann')).toBe('User: ann\nRoles: app\n')
  },
  async 'auth status, auth enable, auth disable'() {
    expect(await run('auth enable')).toBe('Authentication Enabled\n')
    for (const flags of [await newCluster('closed'), '--cluster-name default']) {
      const { err, code } = await attempt(`auth disable ${flags}`)
      expect([code, err]).toEqual([1, expect.stringContaining('now rejects every request')])
      await run(/quorate --user root (.*)/.exec(err)?.[1] ?? '')
      expect(await run(`auth status ${flags}`)).toContain('Authentication Status: true')
    }
  },
  async version() {
    const served = (await fetch(`${url}/version`)).headers.get('quorate-version')
    expect((await json('version')).version).toBe(served)
  },
}

function leavesOf(command: Command): string[] {
  return command.commands.flatMap((child) =>
    child.commands.length === 0
      ? child.name()
      : leavesOf(child).map((leaf) => `${child.name()} ${leaf}`),
  )
}

test('every command has a row', async () => {
  const listed = [
    ...Object.keys(ROWS).flatMap((row) => row.split(', ')),
    ...Object.keys(WITHOUT_ROW),
  ]
  expect(listed.sort()).toEqual(leavesOf(await programWith()).sort())
})

test.each(Object.entries(ROWS))('%s', async (commands, row) => {
  lines = []
  await row()
  const hasRun = (command: string) => lines.some((line) => `${line} `.startsWith(`${command} `))
  expect(commands.split(', ').filter((command) => !hasRun(command))).toEqual([])
})
