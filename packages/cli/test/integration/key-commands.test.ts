/** End-to-end tests of the commands that browse, import and export keys. */
import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, expect, test, vi } from 'vitest'
import { root, waitFor } from '../../../../test/harness/processes.ts'
import { ANN, startDeployed } from './deployment.ts'

const { url, dir } = await startDeployed(afterAll)
// None of these commands needs root.
vi.stubEnv('QUORATE_USER', ANN)

/** Runs a command and returns its stdout followed by its stderr. */
async function quorate(args: readonly string[], input = ''): Promise<string> {
  const program = join(root, 'packages/cli/bin/quorate.js')
  const child = spawn(process.execPath, [program, '--endpoints', url, ...args])
  child.stdin.end(input)
  return (await Promise.all([text(child.stdout), text(child.stderr)])).join('')
}

test('imports, lists, diffs and exports keys', async () => {
  const limits = '{"limits":{"max":5,"min":1},"gone":"x","sub/a":"1"}'
  expect(await quorate(['import', '-', 'app/', '--dry-run'], limits)).toContain('+ app/gone  "x"')
  expect(await quorate(['ls'])).toBe('all keys (0)\n')
  expect(await quorate(['import', '-', 'app/'], limits)).toContain('Imported 3 new and 0 changed')
  expect(await quorate(['ls', 'app/'])).toBe('app/ (3)\n├─ gone\n├─ limits\n└─ sub/ (1)\n   └─ a\n')

  await quorate(['put', 'app/limits', '{"max":6,"min":1}'])
  expect(await quorate(['history', 'app/limits', '--diff'])).toContain(
    '-  "max": 5,\n+  "max": 6,\n',
  )
  const file = join(dir, 'keys.json')
  writeFileSync(file, '{"limits":"off"}')
  expect(await quorate(['import', file, 'app/', '--delete'])).toContain('1 changed keys, deleted 2')
  const history = await quorate(['history', 'app/gone'])
  expect(history).toMatch(
    /^\d+ {2}\S+Z {2}ann\n {2}app\/gone {2}deleted\n\d+ {2}\S+Z {2}ann\n {2}app\/gone {2}"x"\n$/,
  )
  expect(await quorate(['export', 'app/', '--format', 'yaml'])).toBe('limits: "off"\n')
})

test('history shows escaped messages, and rollback undoes the changes', async () => {
  const first = await quorate(['put', 'undo/a', '1', '-w', 'json'])
  const to = String(JSON.parse(first.split('\n')[0] ?? '').header.revision)
  await quorate(['txn', '-m', 'risky\x1b[2J\nchange'], '\nput undo/a 2\nput undo/b 3\n\n\n')
  const rollback = ['rollback', 'undo/', '--prefix', '--to', to]
  const preview = await quorate([...rollback, '--dry-run'])
  expect(preview).toContain('  undo/a  1\n    2 → 1\n  undo/b  deleted\n')
  expect(await quorate([...rollback, '-m', 'undo'])).toContain(`Restored revision ${to} as`)
  const history = await quorate(['history', 'undo/', '--prefix', '--limit', '2'])
  expect(history.replace(/^\d+ {2}\S+Z/gm, 'REVISION').split('\n')).toEqual([
    `REVISION  ann  (rollback to ${to})  "undo"`,
    '  undo/a  1',
    '  undo/b  deleted',
    'REVISION  ann  "risky\\x1b[2J\\nchange"',
    '  undo/a  2',
    '  undo/b  3',
    'Use --limit 0 to show older revisions.',
    '',
  ])
})

test('tail prints changes as they happen, with control characters escaped', async () => {
  const program = join(root, 'packages/cli/bin/quorate.js')
  const child = spawn(process.execPath, [program, '--endpoints', url, 'tail', 'tail/'])
  let output = ''
  child.stdout.on('data', (chunk: Buffer) => (output += chunk))
  const putAndCheckOutput = async () => {
    await quorate(['put', 'tail/a', '\x1b[2J'])
    return output !== ''
  }
  try {
    expect(await waitFor(putAndCheckOutput, 30_000)).toBe(true)
    expect(output).toMatch(/^\d\d:\d\d:\d\d {2}\d+ {2}tail\/a {2}\\x1b\[2J\n/)
  } finally {
    child.kill()
  }
})

test('put --ttl attaches the key to a new lease, which it revokes if the put fails', async () => {
  expect(await quorate(['put', 'invite', 'pending', '--ttl', '3600'])).toBe(`OK\nTarget: ${url}\n`)
  expect(await quorate(['put', 'missing', '--ignore-value', '--ttl', '60'])).toContain('not found')
  const [count, id = ''] = (await quorate(['lease', 'list'])).split('\n')
  expect(count).toBe('found 1 leases')
  expect(await quorate(['lease', 'timetolive', id, '--keys'])).toMatch(/TTL\(3600s\).*\[invite\]/)
  expect(await quorate(['put', 'a', '1', '--ttl', '60', '--lease', id])).toContain('cannot be used')
  expect(await quorate(['put', 'a', '1', '--ttl', '0'])).toContain('--ttl must be at least 1')
})
