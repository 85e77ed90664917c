/**
 * Checks that package-lock.json is complete. A fresh clone must install the same packages on Linux,
 * macOS and Windows, with npm 10 or 11, without modifying the lock file.
 */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

interface LockEntry {
  readonly integrity?: string
  readonly resolved?: string
  readonly link?: boolean
  readonly dev?: boolean
  readonly optional?: boolean
  readonly engines?: { readonly node?: string }
  readonly libc?: readonly string[]
  readonly os?: readonly string[]
  readonly cpu?: readonly string[]
  readonly dependencies?: Readonly<Record<string, string>>
  readonly optionalDependencies?: Readonly<Record<string, string>>
}
const read = (name: string) =>
  JSON.parse(readFileSync(new URL(`../../${name}`, import.meta.url), 'utf8')) as object
const { packages } = read('package-lock.json') as {
  readonly packages: Readonly<Record<string, LockEntry>>
}
/** The packages that come from a registry, which excludes workspaces and their links. */
const installed = Object.entries(packages).filter(
  ([path, { link }]) => path.startsWith('node_modules/') && !link,
)

/** Resolves a dependency as Node does, searching `node_modules` from the package upward. */
function resolveDependency(from: string, name: string): LockEntry | undefined {
  for (let at = from; ; at = at.slice(0, Math.max(0, at.lastIndexOf('/node_modules/')))) {
    const locked = packages[`${at === '' ? '' : `${at}/`}node_modules/${name}`]
    if (locked !== undefined || at === '') return locked
  }
}

test('the lock file has every dependency, including those for other platforms', () => {
  const missing = Object.entries(packages).flatMap(
    ([path, { dependencies, optionalDependencies }]) =>
      Object.keys({ ...dependencies, ...optionalDependencies })
        .filter((name) => resolveDependency(path, name) === undefined)
        .map((name) => `${path || 'quorate'} needs ${name}`),
  )
  expect(missing).toEqual([])
})

test.each([
  ['linux', 'x64'],
  ['linux', 'arm64'],
  ['darwin', 'x64'],
  ['darwin', 'arm64'],
  ['win32', 'x64'],
])('workerd, esbuild, Biome and TypeScript have binaries for %s on %s', (os, cpu) => {
  const binaries = installed
    .filter(([, locked]) => locked.os?.includes(os) && locked.cpu?.includes(cpu))
    .map(([path]) => path)
  for (const pattern of [/@cloudflare\/workerd-/, /@esbuild\//, /@biomejs\/cli-/, /@typescript\//])
    expect(
      binaries.some((path) => pattern.test(path)),
      `${pattern}`,
    ).toBe(true)
})

// A new app gets its workerd from Wrangler, so that must be the version that the tests run on.
test('Wrangler, Miniflare and the tests use the same workerd', () => {
  const { version } = read('node_modules/workerd/package.json') as { readonly version: string }
  expect([
    packages['node_modules/wrangler']?.dependencies?.workerd,
    packages['node_modules/miniflare']?.dependencies?.workerd,
  ]).toEqual([version, version])
})

test('every package has an integrity hash and no registry URL', () => {
  expect(
    installed
      .filter(([, { integrity }]) => !integrity?.startsWith('sha512-'))
      .map(([path]) => path),
  ).toEqual([])
  expect(
    installed.filter(([, { resolved }]) => resolved !== undefined).map(([path]) => path),
  ).toEqual([])
})

// Without this field, Linux installs the binaries for both glibc and musl.
test('binaries for musl declare their C library', () => {
  const forMusl = installed.filter(([path]) => /musl\b/.test(path))
  const libraries = new Set(forMusl.flatMap(([, { libc }]) => libc))
  expect([...libraries], 'restore package-lock.json, and update it with npm 11').toEqual(['musl'])
})

/** Checks major versions only. Supports the range forms `>=18`, `^20.9.0`, `20` and `*`. */
function allowsNode20(range: string): boolean {
  return range.split('||').some((alternative) => {
    const [, atLeast, major] = /^\s*(>=)?[\s^~v]*(\d+)/.exec(alternative) ?? []
    return atLeast ? Number(major) <= 20 : major === '20' || alternative.trim() === '*'
  })
}

// npm compares the `engines` in the lock file with the Node that runs npm. Our dev tools never run
// on that Node: npm scripts and npx use the one that the `node` dev dependency installs. So we
// delete `engines` from the lock entry of a dev tool that needs more than Node 20, after checking
// that the `node` dev dependency satisfies it. npm adds the field back when it updates the entry.
test('npm install prints no engine warnings on Node 20', () => {
  const warnings = Object.entries(packages)
    .filter(([, { optional, engines }]) => !optional && !allowsNode20(engines?.node ?? '*'))
    .map(([path]) => path)
  expect(warnings, 'delete "engines" from these dev tools in package-lock.json').toEqual([])
})

test('the lock file omits the engines of dev tools only', () => {
  const omitted = installed.filter(([path, { dev, optional, engines }]) => {
    if (dev || optional || engines !== undefined) return false
    return (read(`${path}/package.json`) as LockEntry).engines?.node !== undefined
  })
  expect(omitted.map(([path]) => path)).toEqual([])
})
