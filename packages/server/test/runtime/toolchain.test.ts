/** Finding workerd in the layouts of npm and pnpm, and rejecting old tools. */
import { realpathSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { fakePackage } from '../../../../test/harness/fake-packages.ts'
import { temporaryDir } from '../../../../test/harness/processes.ts'
import { checkTestRunner, ownWorkerd, projectWorkerd } from '../../src/runtime/toolchain.ts'

const POOL = '@cloudflare/vitest-pool-workers'
const project = () => realpathSync(temporaryDir(onTestFinished))

test("Wrangler's workerd is preferred to an old one that npm has hoisted", () => {
  const dir = project()
  fakePackage(dir, 'workerd', '1.20250101.0')
  const workerd = fakePackage(fakePackage(dir, 'wrangler', '4.1000.0'), 'workerd', '1.20270101.0')
  expect(projectWorkerd(join(dir, 'apps/web'))).toBe(join(workerd, 'binary'))
})

test.each([
  ['wrangler', '4.123.0'],
  ['miniflare', '5.20260811.1-alpha'],
])("with pnpm's layout, workerd is found next to %s", (name, version) => {
  const dir = project()
  const store = join(dir, 'node_modules/.pnpm/tool')
  symlinkSync(fakePackage(store, name, version), join(dir, 'node_modules', name))
  const workerd = fakePackage(store, 'workerd', '1.20260811.1')
  expect(projectWorkerd(dir)).toBe(join(workerd, 'binary'))
})

test('without Wrangler, a project uses its own workerd, or else the one next to Quorate', () => {
  const dir = project()
  expect(projectWorkerd(dir)).toBe(ownWorkerd())
  const workerd = fakePackage(dir, 'workerd', '1.20260811.1')
  expect(projectWorkerd(dir)).toBe(join(workerd, 'binary'))
})

test.each([
  [projectWorkerd, 'wrangler', '4.99.0', '4.123.0'],
  [projectWorkerd, 'workerd', '1.20260811.0', '1.20260811.1'],
  [checkTestRunner, POOL, '0.21.2', '0.21.3'],
  [checkTestRunner, 'miniflare', '4.20260701.0', '5.20260811.1-alpha'],
])('an old tool is rejected (%#)', (check, name, version, oldest) => {
  const dir = project()
  const folder = fakePackage(dir, name, version)
  expect(() => check(dir)).toThrow(
    `Quorate needs ${name} ${oldest} or later, but ${folder} is version ${version}. Install ${name}@latest with your package manager.`,
  )
})

test.each([
  [POOL, '0.21.3'],
  ['@cloudflare/vitest-plugin', '1.0.0'],
])('%s has its own Miniflare, so an old one in the project does not matter', (name, version) => {
  const dir = project()
  fakePackage(dir, name, version)
  fakePackage(dir, 'miniflare', '3.0.0')
  expect(checkTestRunner(dir)).toBeUndefined()
})
