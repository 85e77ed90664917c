/**
 * Follows each runbook from its real fault, on the deployed shape. The commands come from the
 * guides, and every command that `doctor`, an error or an alert suggests must be one of them.
 */
import { execFile } from 'node:child_process'
import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { connect, op } from '@quorate/client'
import { MemberList, Settle } from '@quorate/client/rpc'
import { expect, onTestFinished, test, vi } from 'vitest'
import { root, start, temporaryDir, waitForUrl } from '../../../../test/harness/processes.ts'
import { injectFault } from '../../../../test/harness/strict.ts'
import { quorate } from '../run.ts'
import { ANN, type Deployed, PASSWORD, ROOT, startDeployed } from './deployment.ts'

const DATA = { 'app/checkout': 'true', 'app/limit': '100' }
const MEMBERS = ['m1', 'm2', 'm3', 'replica-oc']

type Placeholders = Readonly<Record<string, string>>

const readDoc = (path: string) => readFileSync(join(root, 'docs', path), 'utf8')

/** Returns the lines in the code blocks between a heading and the next one. */
function runbook(page: string, title: string): string[] {
  const sections = readDoc(`guides/${page}.md`).split(/^##+ /m)
  const section = sections.find((text) => text.startsWith(`${title}\n`)) ?? ''
  const blocks = [...section.matchAll(/```\w*\n(.*?)```/gs)].map(([, code = '']) => code.trim())
  expect(blocks, title).not.toEqual([])
  return blocks.flatMap((code) => code.split(/\n */))
}

const commandOf = (line: string) => line.replace(/ +#.*/, '')

/** Checks that the advice names the runbook, and that the runbook has each command in it. */
function expectAdvice(text: string, title: string): void {
  expect(text).toContain(`See "${title}"`)
  const suggested = text.match(/(?<=")quorate [^"]*/g) ?? []
  const commands = suggested.map((command) => command.replace(/ [0-9a-f]{8,}$/, ' <id>'))
  expect(runbook('operations', title).map(commandOf)).toEqual(expect.arrayContaining(commands))
}

/** Starts a deployment that has DATA on every member. Commands run in its directory. */
async function deploy(...flags: string[]): Promise<Deployed> {
  const cwd = process.cwd()
  onTestFinished(() => process.chdir(cwd))
  const deployed = await startDeployed(onTestFinished, ...flags)
  vi.stubEnv('QUORATE_ENDPOINTS', deployed.url)
  process.chdir(deployed.dir)
  for (const [key, value] of Object.entries(DATA)) await deployed.q.put(key, value)
  await expectHealthy(deployed.url, MEMBERS)
  return deployed
}

/** Runs one line of a runbook, and returns its output. Only `doctor` may exit with an error. */
async function step(line: string, values: Placeholders = {}): Promise<string> {
  const filled = commandOf(line).replace(/<(\w+)>/g, (_, name) => values[name] ?? expect.fail(line))
  if (filled.startsWith('curl ')) {
    const command = filled.replace('-u root', `-u ${ROOT}`).replace('https://', 'http://')
    return (await promisify(execFile)('sh', ['-c', command])).stdout
  }
  const [program, ...args] = filled.replace('--user root', `--user ${ROOT}`).split(' ')
  expect(program).toBe('quorate')
  // `doctor` waits for each call that cannot succeed, so it keeps its default timeout.
  const isDoctor = args.includes('doctor')
  if (isDoctor) args.push('--command-timeout', '5s')
  if (args.includes('recover') || args.includes('--replace')) args.push('--yes')
  const { out, err, code } = await quorate(args)
  if (!isDoctor) expect(code, `${filled}\n${out}${err}`).toBe(0)
  return out + err
}

/** Runs the lines in order, and repeats those whose comment says so. */
async function follow(lines: readonly string[], values: Placeholders = {}): Promise<void> {
  for (const line of lines)
    if (line.includes('# Repeat until the new member is listed by name'))
      await expect.poll(() => step(line)).toContain(`started, ${values.name},`)
    else await step(line, values)
}

/** Runs `doctor` until it reports the fault, and returns its output. */
async function diagnose(line: string | undefined, fault: RegExp): Promise<string> {
  let output = ''
  const doctor = async () => (output = await step(line ?? ''))
  await expect.poll(doctor, { timeout: 90_000 }).toMatch(fault)
  return output
}

/** Checks that the app's user can write, and that exactly these members have all the data. */
async function expectHealthy(url: string, names: readonly string[]): Promise<void> {
  const [username, password] = ANN.split(':')
  const client = connect({ url, username, password, timeout: 60_000 })
  const { revision } = await client.put('written', String(performance.now()))
  // This is a settled write that does not wait for caches and removed members to expire.
  const missing = async () => {
    const { members } = await client.call(Settle, { revision, timeout_ms: 500 })
    return members.filter(({ reached, removed }) => !reached && !removed)
  }
  await expect.poll(missing).toEqual([])
  const { members } = await client.call(MemberList, { linearizable: true })
  expect(members.map(({ name }) => name).sort()).toEqual(names)
  for (const name of names) {
    const get = ['get', 'app/', '--prefix', '--consistency', 's', '--user', ANN]
    const { out, err } = await quorate([...get, '--endpoints', `${url}/members/${name}`])
    expect(out + err, name).toBe(`${Object.entries(DATA).flat().join('\n')}\n`)
  }
}

async function expectRepaired({ url }: Deployed, names: readonly string[]): Promise<void> {
  await expectHealthy(url, names)
  expect(await quorate(['doctor'])).toMatchObject({ code: 0 })
}

/** Kills the members' processes. They stay down. */
async function kill({ dir }: Deployed, ...names: string[]): Promise<void> {
  // Vitest would take seconds to load the server's package, which this command imports.
  const args = [join(root, 'packages/cli/bin/quorate.js'), 'fault', 'kill', ...names]
  await promisify(execFile)(process.execPath, [...args, '--data-dir', join(dir, 'data')])
}

test('NOSPACE: every database is full', async () => {
  const title = 'Clear a NOSPACE alarm'
  const deployed = await deploy('--strict', '--quota-backend-bytes', '20000000000')
  const { q, dir } = deployed
  const value = 'x'.repeat(100_000)
  let written = 0
  const write = async () => {
    const puts = [0, 1, 2, 3, 4].map((i) => op.put(`junk/${written + i}`, value))
    await q
      .txn()
      .then(...puts)
      .commit()
    written += puts.length
  }
  while (written < 30) await write()
  await injectFault(join(dir, 'data'), 'f all')
  await expect.poll(() => write().catch(({ reason }) => reason)).toBe('noSpace')
  expect(deployed.output()).toContain('SQLITE_FULL')

  expectAdvice((await quorate(['put', 'a', 'b'])).err, title)
  expectAdvice(await diagnose('quorate doctor', /Alarm NOSPACE/), title)
  expect(await q.count({ prefix: 'junk/' })).toBeGreaterThanOrEqual(written)
  const saved = JSON.parse(await step('quorate snapshot save full.db -w json'))
  expect(saved.bytes).toBeGreaterThan(30 * value.length)

  const [remove = '', status = '', ...rest] = runbook('operations', title)
  await step(remove, { prefix: 'junk/' })
  const [{ Status }] = JSON.parse(await step(status))
  // A quota above the platform's limit is lowered, and is not what raised this alarm.
  expect(Status.dbSizeQuota).toBe(9000 * 2 ** 20)
  await follow(rest, { revision: String(Status.header.revision) })
  await expectRepaired(deployed, MEMBERS)
})

test("CORRUPT: one member's data differs", async () => {
  const title = 'Repair a corrupt member'
  const deployed = await deploy('--separate', '--corrupt-check-time', '1s')
  const put = async () => (await quorate(['put', 'diverge', 'x'])).err
  await expect.poll(put, { interval: 500 }).toContain('corrupt cluster')
  expectAdvice(await put(), title)

  const [doctor, ...rest] = runbook('operations', title)
  const report = await diagnose(doctor, /Alarm CORRUPT/)
  expectAdvice(report, title)
  const [, id = ''] = /active on member (\w+)/.exec(report) ?? []
  await follow(rest, { id, name: 'm4', region: 'enam' })
  await expectRepaired(deployed, ['m1', 'm2', 'm4', 'replica-oc'])
})

/** Crashes every member, and follows the runbook until it has a snapshot. Returns the rest. */
async function rescueFromSafeMode({ url, q }: Deployed): Promise<string[]> {
  const title = 'Recover from safe mode'
  await expect(q.put('poison', 'x', { timeout: 3000 })).rejects.toThrow()
  const [doctor, save = '', ...rest] = runbook('operations', title)
  const report = await diagnose(
    doctor,
    /(m\d is in safe mode: it cannot apply log entry \d+.*){2}/s,
  )
  expectAdvice(report, title)
  expect(report).not.toContain('quorate recover')
  const [, member = ''] = /(m\d) is in safe mode/.exec(report) ?? []
  await step(save, { worker: new URL(url).host, member })
  return rest
}

test('safe mode: a fix is deployed', async () => {
  const deployed = await deploy()
  await rescueFromSafeMode(deployed)
  await fetch(`${deployed.url}/deploy`, { method: 'POST' })
  await expectRepaired(deployed, MEMBERS)
  expect((await deployed.q.get('poison'))?.text()).toBe('x')
})

test('safe mode: the snapshot replaces the cluster', async () => {
  const deployed = await deploy()
  await follow(await rescueFromSafeMode(deployed), { region: 'oc' })
  await expectRepaired(deployed, MEMBERS)
})

test('a code rollback that went too far needs the newer version, not a recovery', async () => {
  const deployed = await deploy()
  await fetch(`${deployed.url}/deploy?old`, { method: 'POST' })
  const report = await diagnose('quorate doctor', /deploy a newer version/)
  expect(report).not.toContain('recover')
  const { err, code } = await quorate(['recover', '--yes'])
  expect([code, err]).toEqual([1, expect.stringContaining('deploy a newer version')])
  await fetch(`${deployed.url}/deploy`, { method: 'POST' })
  await expectRepaired(deployed, MEMBERS)
})

test('a lost member', async () => {
  const title = 'Replace or move a member'
  const deployed = await deploy('--separate')
  await kill(deployed, 'm1')
  const [doctor, ...rest] = runbook('operations', title)
  const report = await diagnose(doctor, /has a quorum.*\n✗ m1 is unreachable\n.*\n✓/)
  expectAdvice(report, title)
  const [, id = ''] = /member remove (\w+)/.exec(report) ?? []
  await follow(rest, { id, name: 'm4', region: 'enam' })
  await expectRepaired(deployed, ['m2', 'm3', 'm4', 'replica-oc'])
})

test('lost quorum', async () => {
  const title = 'Recover from quorum loss'
  const deployed = await deploy('--separate')
  await kill(deployed, 'm1', 'm2')
  const [doctor, recover = '', add = '', wait = '', ...rest] = runbook('operations', title)
  expectAdvice(await diagnose(doctor, /2 of 3 voters are unreachable/), title)
  const recovered = await step(recover)
  expect(recovered).toContain('m3 is now the only member')
  expect(recovered).toContain(`"${add}"`)
  for (const name of ['m4', 'm5']) await follow([add, wait], { name, region: 'enam' })
  await follow(rest, { region: 'oc' })
  await expectRepaired(deployed, ['m3', 'm4', 'm5', 'replica-oc'])
})

test('restore: the data was deleted and compacted', async () => {
  const deployed = await deploy()
  const quorateLines = (title: string) =>
    runbook('backup', title).filter((line) => line.startsWith('quorate '))
  await follow(quorateLines('Save a snapshot'))
  await follow(quorateLines('Schedule backups to R2'))
  const { revision } = await deployed.q.delete({ prefix: 'app/' })
  await step(`quorate compaction ${revision}`)

  await follow(quorateLines('Restore a backup'))
  await expectHealthy(`${deployed.url}/clusters/restored`, ['m1', 'm2', 'm3'])
  await follow(runbook('backup', 'Replace the default cluster'), { region: 'oc' })
  await expectRepaired(deployed, MEMBERS)
})

test('restore: a new deployment is rebuilt from the bucket', async () => {
  const lost = await deploy()
  await step('quorate snapshot save prod.db')
  await step('quorate --cluster-name prod restore prod.db')
  for (const name of ['prod', 'default']) await step(`quorate --cluster-name ${name} backup`)
  const url = await startEmpty(join(lost.dir, 'data/backups'))
  vi.stubEnv('QUORATE_ENDPOINTS', url)

  const [list = '', rebuild = ''] = runbook('backup', 'Rebuild a deployment')
  await step(rebuild, { backup: (await step(list)).trim() })
  for (const path of ['', '/clusters/prod']) await expectHealthy(url + path, ['m1', 'm2', 'm3'])
})

/** Starts a deployment that has no cluster yet, with a copy of a bucket. */
async function startEmpty(bucket: string): Promise<string> {
  const dir = temporaryDir(onTestFinished)
  const env = { QUORATE_ROOT_PASSWORD: PASSWORD }
  const url = await waitForUrl(start(['--port', '0', '--data-dir', dir], { direct: true, env }))
  cpSync(bucket, join(dir, 'backups'), { recursive: true })
  return url
}

test('each alert that suggests a command names a runbook that has it', () => {
  const descriptions = readDoc('alerts.yml').match(/description: .*(quorate |See ").*/g) ?? []
  expect(descriptions.length).toBeGreaterThanOrEqual(4)
  for (const text of descriptions) expectAdvice(text, /See "(.*?)"/.exec(text)?.[1] ?? text)
})
