// @module-tag release
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'

const root = fileURLToPath(new URL('../../../..', import.meta.url))
const modules = join(root, 'node_modules')

test('the packed package starts a proxy', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'quorate-grpc-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  // Packing builds dist/, so it runs in a copy. Other test files are using the repository.
  const copy = join(cwd, 'repository')
  const packageDir = join(copy, 'packages/grpc')
  for (const path of ['tsconfig.json', 'packages/grpc'])
    cpSync(join(root, path), join(copy, path), { recursive: true })
  rmSync(join(packageDir, 'dist'), { recursive: true, force: true })
  symlinkSync(modules, join(copy, 'node_modules'))
  const pack = ['pack', '--silent', '--pack-destination', cwd]
  const tarball = execFileSync('npm', pack, { cwd: packageDir, encoding: 'utf8' }).trim()
  execFileSync('tar', ['-xzf', tarball.split('\n').at(-1) ?? ''], { cwd })
  mkdirSync(join(cwd, 'node_modules/@quorate'), { recursive: true })
  renameSync(join(cwd, 'package'), join(cwd, 'node_modules/@quorate/grpc'))
  for (const name of [
    'protobufjs',
    'ws',
    'long',
    '@protobufjs',
    'ipaddr.js',
    '@peculiar',
    'asn1js',
  ])
    symlinkSync(join(modules, name), join(cwd, 'node_modules', name))
  const script = `import { createProxy } from '@quorate/grpc'
    const { server, close } = createProxy({ url: new URL('http://127.0.0.1:1') })
    server.listen(0, '127.0.0.1', () => { console.log('open'); close() })`
  const args = ['--input-type=module', '-e', script]
  expect(execFileSync('node', args, { cwd, encoding: 'utf8' })).toBe('open\n')
})
