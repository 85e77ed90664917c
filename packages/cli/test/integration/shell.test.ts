/** The command line with a real shell: stdin, stdout, special files, and output that is sourced. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { json, text } from 'node:stream/consumers'
import type { Item } from '@quorate/client/internal'
import { expect, onTestFinished, test } from 'vitest'
import { latin1Text } from '../../../../test/harness/encoding.ts'
import { root, temporaryDir } from '../../../../test/harness/processes.ts'
import * as env from '../../src/files/env.ts'
import { writeItems } from '../../src/files/index.ts'
import { quorate, serve } from '../run.ts'

const BIN = join(root, 'packages/cli/bin/quorate.js')
const LONG_TIMEOUT = ['--command-timeout', '60s']

const toLatin1 = ({ key, value }: Item) => [key, value].map(latin1Text)

/** Runs `quorate` with the rest of a shell command line. */
async function shell(line: string, input: string | Uint8Array = '') {
  const child = spawn('/bin/sh', ['-c', `"$0" "$1" ${line}`, process.execPath, BIN])
  child.stdin.on('error', () => {}).end(input)
  child.stdout.resume()
  const [stderr] = await Promise.all([text(child.stderr), once(child, 'exit')])
  return { status: child.exitCode, stderr }
}

test('fails if stdout cannot be written', async () => {
  const result = await shell('version > /dev/full')
  expect([result.status, result.stderr]).toEqual([1, 'Error: stdout: no space left on device\n'])
})

test('prompts for the new password if the flag is empty', async () => {
  const result = await shell(
    '--endpoints 127.0.0.1:1 user add ann --new-user-password "" < /dev/null',
  )
  expect([result.status, result.stderr]).toEqual([128, expect.stringContaining('Password of ann')])
})

test('fails instead of waiting if stdin has no password', async () => {
  const result = await shell('--endpoints 127.0.0.1:1 user add ann < /dev/null')
  expect(result.status).toBe(128)
  expect(result.stderr).toContain('Error: no password was given')
})

test('rejects input that is not valid UTF-8, which would name a different key', async () => {
  const result = await shell(`get "$(printf 'b\\376')"`)
  expect([result.status, result.stderr]).toEqual([
    128,
    expect.stringContaining('an argument is not valid UTF-8'),
  ])
  const line = await shell('txn', Buffer.from('\nput b\xfe x\n\n\n', 'latin1'))
  expect([line.status, line.stderr]).toEqual([
    3,
    expect.stringContaining('a line of stdin is not valid UTF-8'),
  ])
})

test('reads a new password and its confirmation from stdin, as etcdctl does', async () => {
  const bodies: unknown[] = []
  const url = await serve(async (request, response) => {
    bodies.push(await json(request))
    response.end('{}')
  })
  const result = await shell(
    `--endpoints ${url} ${LONG_TIMEOUT.join(' ')} user add ann`,
    'pw\npw\n',
  )
  expect(result.status, result.stderr).toBe(0)
  expect(bodies).toMatchObject([{ name: 'ann', password: 'pw' }])
})

test('bash completes commands, and completes flags after a dash', async () => {
  const { out: script } = await quorate(['completion', 'bash'])
  const completed = (...words: readonly string[]) =>
    execFileSync(
      'bash',
      [
        '-c',
        `${script}\nCOMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _quorate; echo "\${COMPREPLY[@]}"`,
      ].concat('bash', 'quorate', ...words),
      { encoding: 'utf8' },
    ).trim()
  expect(completed('lea')).toBe('lease')
  expect(completed('lease', '')).toBe('grant revoke timetolive list keep-alive')
  expect(completed('--endpoints', 'a:1', 'get', '--pref')).toBe('--prefix')
  expect(completed('lease', 'grant', '--endp')).toBe('--endpoints')
})

test('the variables that member add prints are safe to source', async () => {
  const name = '$(echo ran)`echo ran`"\\'
  const members = [{ ID: '1', name, peerURLs: ['http://a:1'] }]
  const url = await serve((_, response) => response.end(JSON.stringify({ header: {}, members })))
  const command = ['member', 'add', 'm2', '--peer-urls', 'http://b:1']
  const { out } = await quorate(['--endpoints', url, ...LONG_TIMEOUT, ...command], { isTTY: true })
  const input = `${out.slice(out.indexOf('ETCD_NAME'))}printf %s "$ETCD_INITIAL_CLUSTER"`
  expect(execFileSync('sh', { input, encoding: 'utf8' })).toBe(`${name}=http://a:1`)
})

test('a shell that sources .env runs nothing and reads every value exactly', async () => {
  const parts = ['$(echo ran)', '`echo ran`', '$HOME', "'", '"', '\\', '\n', '~', ' #', ';', '\0']
  const values = parts.flatMap((first) => ['a', ...parts].map((second) => first + second))
  const lines: string[] = []
  const written: string[] = []
  for (const value of values) {
    const item = { key: Buffer.from(`V${written.length}`), value: Buffer.from(value) }
    const line = await text(Readable.from(env.write(Readable.from([item])))).catch(() => null)
    // Only a single quote, a NUL or a final backslash can make a value impossible to quote.
    if (line === null) expect(/['\0]|\\$/.test(value), value).toBe(true)
    else {
      expect([...env.read(line)].map(toLatin1)).toEqual([toLatin1(item)])
      lines.push(line)
      written.push(value)
    }
  }
  const script = `${lines.join('')}printf '%s\\0' ${written.map((_, i) => `"$V${i}"`).join(' ')}`
  const output = execFileSync('sh', { input: script, encoding: 'utf8' })
  expect(output.split('\0').slice(0, -1)).toEqual(written)
})

test('export replaces only regular files', async () => {
  const dir = temporaryDir(onTestFinished)
  const at = (name: string) => join(dir, name)
  const write = (path: string) => writeItems((async function* () {})(), path, 'json')
  writeFileSync(at('a.json'), 'before')
  symlinkSync('a.json', at('link.json'))
  await write(at('link.json'))
  expect(readFileSync(at('a.json'), 'utf8')).toBe('{}\n')
  execFileSync('mkfifo', [at('pipe.json')])
  await expect(write(at('pipe.json'))).rejects.toThrow('pipe.json exists and is not a regular file')
  expect(readdirSync(dir)).toEqual(['a.json', 'link.json', 'pipe.json'])
})
