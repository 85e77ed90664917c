/** What the commands do in a project whose Wrangler is too old, or broken. */
// @module-tag release
import { execFile } from 'node:child_process'
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { fakePackage } from '../../../../test/harness/fake-packages.ts'
import { root, temporaryDir } from '../../../../test/harness/processes.ts'

const CLI = join(root, 'packages/cli/bin/quorate.js')
const VITE = `import { quorate } from ${JSON.stringify(join(root, 'packages/cli/bin/vite.js'))}
await quorate().configureServer({ config: { root: '.' } })`
const BOUND = { services: [{ binding: 'Q', service: 'quorate', entrypoint: 'QuorateBinding' }] }

function createProject(version: string, fields = {}) {
  const cwd = realpathSync(temporaryDir(onTestFinished))
  const wrangler = fakePackage(cwd, 'wrangler', version, fields)
  const bin = join(cwd, 'node_modules/.bin')
  mkdirSync(bin)
  symlinkSync(join(wrangler, 'index.js'), join(bin, 'wrangler'))
  symlinkSync(join(root, 'node_modules/workerd'), join(cwd, 'node_modules/workerd'))
  writeFileSync(join(cwd, 'wrangler.json'), JSON.stringify({ name: 'app', ...BOUND }))
  const PATH = [bin, process.env.PATH].join(delimiter)
  const env = { ...process.env, PATH, XDG_CONFIG_HOME: join(cwd, 'config') }
  const node = (...args: string[]) => promisify(execFile)(process.execPath, args, { cwd, env })
  const problem = `Quorate needs wrangler 4.123.0 or later, but ${wrangler} is version ${version}`
  return { node, problem: expect.stringContaining(problem) }
}

test.each([
  ['dev', [CLI, 'dev']],
  ['deploy', [CLI, 'deploy']],
  ['the Vite plugin', ['--input-type=module', '-e', VITE]],
])('%s rejects an old Wrangler', async (_, args) => {
  const { node, problem } = createProject('4.122.0')
  await expect(node(...args)).rejects.toMatchObject({ code: 1, stderr: problem })
})

test('dev says if Wrangler needs a newer Node.js', async () => {
  const { node } = createProject('4.123.0', { engines: { node: '>=100.0.0' } })
  await expect(node(CLI, 'dev', '--port', '0', '--', 'wrangler', 'dev')).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringMatching(
      /^\w+: Wrangler needs Node.js 100.0.0 or later, .*\sUpdate .*\n$/,
    ),
  })
})

test('doctor reports an old Wrangler', async () => {
  const { node, problem } = createProject('4.122.0')
  await expect(node(CLI, 'doctor')).rejects.toMatchObject({ code: 5, stdout: problem })
})

test('if Wrangler fails after the members have started, other settings still work', async () => {
  const { node } = createProject('4.123.0')
  const dev = [CLI, 'dev', '--port', '0']
  const stderr = expect.stringContaining('Wrangler exited')
  await expect(node(...dev, '--members', '2')).rejects.toMatchObject({ code: 1, stderr })
  await node(...dev, '--members', '1', '--no-service', '--', 'true')
})
