/** Tests `quorate dev` as users install it: built, in a project without our sources. */
// @module-tag release
import { execFileSync, spawn } from 'node:child_process'
import { cpSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import {
  post,
  root,
  temporaryDir,
  waitFor,
  waitForUrl,
} from '../../../../test/harness/processes.ts'

test('the cluster survives a member killed from the terminal, and recovers from losing two', async () => {
  const project = temporaryDir(onTestFinished)
  const cli = installIn(project)
  const args = [join(cli, 'bin/quorate.js'), 'dev', '--port', '0']
  const child = spawn('node', args, { cwd: project, stdio: ['pipe', 'pipe', 'inherit'] })
  let output = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text))
  const exited = new Promise<number | null>((resolve) => child.once('close', resolve))
  const url = await waitForUrl({ child, output: () => output, exited })
  const put = async () => (await post(`${url}/v3/kv/put`, { key: 'Zm9v' }))?.status === 200
  /** Types into the terminal. Clears earlier output so that it is not mistaken for the reply. */
  const type = (lines: string): void => {
    output = ''
    child.stdin.write(lines)
  }

  const page = await fetch(`${url}/`, { headers: { accept: 'text/html' } })
  expect([page.url, page.status]).toEqual([`${url}/ui`, 200])
  expect(await waitFor(put, 60_000)).toBe(true)
  type('k m2\n')
  expect(await waitFor(() => /m2 .* killed\n.*(m1|m3) is the leader/s.test(output), 60_000)).toBe(
    true,
  )
  expect(await waitFor(put, 60_000)).toBe(true)
  // Killing or pausing a dead member leaves it dead.
  type('k m2\np m2\nc m3\n')
  expect(await waitFor(() => /no quorum \(1 of 3 members are up\)/.test(output), 60_000)).toBe(true)
  // The status is printed before the partition has taken effect on the members.
  expect(await waitFor(async () => !(await put()), 60_000)).toBe(true)
  expect(await put()).toBe(false)
  type('r\n')
  expect(await waitFor(put, 60_000)).toBe(true)
  // The other two form a majority on their own, so m2, which must survive, may still be starting.
  const read = () => post(`${url}/clusters/default/members/m2/v3/kv/range`, { key: 'Zm9v' })
  expect(await waitFor(async () => (await read())?.status === 200, 60_000)).toBe(true)

  // Lose two members permanently, then recover without them.
  type('k m1 m3\n')
  expect(await waitFor(() => /m3 .* killed\n.*no quorum/s.test(output), 60_000)).toBe(true)
  const recover = ['--endpoints', url, '--command-timeout', '60s', 'recover', '--yes']
  const stdout = execFileSync('node', [join(cli, 'bin/quorate.js'), ...recover], { stdio: 'pipe' })
  expect(String(stdout)).toContain('m2 is now the only member')
  expect(await waitFor(put, 60_000)).toBe(true)
  child.kill('SIGTERM')
  expect(await exited).toBe(0)
})

function installIn(project: string): string {
  const built = build()
  const modules = join(project, 'node_modules')
  const cli = join(modules, 'quorate/packages/cli')
  for (const name of ['bin', 'dist'])
    cpSync(join(built, name), join(cli, name), { recursive: true })
  cpSync(join(root, 'package.json'), join(modules, 'quorate/package.json'))
  symlinkSync(join(root, 'node_modules/workerd'), join(modules, 'workerd'))
  return cli
}

/**
 * Builds the package in a copy of the repository, because other test files are using the original.
 */
function build(): string {
  const copy = temporaryDir(onTestFinished)
  const cli = join(copy, 'packages/cli')
  const cliPaths = ['bin', 'package.json', 'scripts', 'src', 'template'].map(
    (name) => `packages/cli/${name}`,
  )
  for (const path of ['package.json', 'tsconfig.json', 'wrangler.toml', 'scripts', ...cliPaths])
    cpSync(join(root, path), join(copy, path), { recursive: true })
  for (const path of [
    'node_modules',
    'src',
    'docs',
    'packages/grpc',
    'packages/server',
    'packages/ui',
  ])
    symlinkSync(join(root, path), join(copy, path))
  execFileSync('npm', ['run', '-s', 'build'], { cwd: cli })
  return cli
}
