import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { projectSetup } from '../src/project/local.ts'
import { quorate } from './run.ts'

const bound = (service: string) => ({ services: [{ service, entrypoint: 'QuorateBinding' }] })
const ENVIRONMENTS = { staging: bound('test'), production: bound('live'), bare: {} }

function enterProject(env: object | undefined, variable?: string): void {
  const [cwd, dir] = [process.cwd(), mkdtempSync(join(tmpdir(), 'quorate-test-'))]
  writeFileSync(join(dir, 'wrangler.json'), JSON.stringify({ ...bound('top'), env }))
  process.chdir(dir)
  vi.stubEnv('CLOUDFLARE_ENV', variable)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    process.chdir(cwd)
    rmSync(dir, { recursive: true })
  })
}

test.each([
  [undefined, undefined, 'wrangler dev', 'top'],
  ['staging', undefined, 'wrangler dev', 'test'],
  ['staging', 'production', 'wrangler dev', 'live'],
  ['production', undefined, 'wrangler dev --env staging', 'test'],
  [undefined, 'production', 'npm run dev -- -e staging', 'test'],
  ['staging', undefined, 'wrangler dev --env=', 'top'],
  [undefined, undefined, 'dotenv -e .env -- wrangler dev --env=production', 'live'],
  ['staging', undefined, 'node -e script', 'test'],
  [undefined, 'bare', 'wrangler dev', undefined],
])('with the variable %s and the flag %s, %j binds to %s', (variable, flag, app, service) => {
  enterProject(ENVIRONMENTS, variable)
  expect(projectSetup(flag, app.split(' ')).service).toBe(service)
})

/** Returns the first line that `deploy` prints. */
async function deployTarget(...flags: string[]) {
  return (await quorate(['deploy', '--dry-run', ...flags])).err.split('\n')[0]
}

test.each([
  ['', 'Target: staging (the Worker test)'],
  ['--env=', 'Target: top-level (the Worker top)'],
  ['--env=bare', 'Target: bare (the Worker quorate-bare)'],
  ['--name=other', 'Target: staging (the Worker other)'],
  ['--env=stagign', expect.stringContaining('has no environment "stagign"')],
])("deploy %s uses the environment's binding", async (flag, expected) => {
  enterProject(ENVIRONMENTS, 'staging')
  expect(await deployTarget(...(flag ? [flag] : []))).toEqual(expected)
})

test('without environments, dev uses the top level as Wrangler does, but deploy does not', async () => {
  enterProject(undefined, 'staging')
  expect(projectSetup().service).toBe('top')
  expect(await deployTarget()).toBe('Target: staging (the Worker quorate-staging)')
  expect(await deployTarget('--env=production')).toBe('Target: production (the Worker top)')
})

test.each([
  ['wrangler', 'dev', '--remote'],
  ['npx', 'wrangler@4', 'dev', '-r'],
])('dev rejects an app that would use the deployed cluster (%#)', async (...app) => {
  const argv = vi.spyOn(process, 'argv', 'get').mockReturnValue(['node', 'quorate', '--', ...app])
  onTestFinished(() => argv.mockRestore())
  const err = expect.stringContaining('with --remote, the app would use the deployed cluster')
  expect(await quorate(['dev', '--', ...app])).toEqual({ out: '', err, code: 128 })
})
