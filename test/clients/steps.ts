/**
 * Commands that cover all of etcdctl, and helpers that run them and normalize their output. The
 * commands expect a new single-member cluster.
 */
import { spawn } from 'node:child_process'

export interface Step {
  /** The arguments, without shell quoting. `{name}` expands to a value saved by an earlier step. */
  readonly run: string | readonly string[]
  readonly input?: string
  /**
   * Set for a command that does not exit on its own. The command is interrupted once it has printed
   * this many lines and gone quiet.
   */
  readonly lines?: number
  /** Saves a server-generated value from the output under `name`. */
  readonly save?: readonly [name: string, pattern: RegExp]
  /** Sort the output, because the order of its lines is nondeterministic. */
  readonly sorted?: true
}

const ROOT = ['--user', 'root:secret']
const ANN = ['--user', 'ann:pw']

export const STEPS: readonly (Step | string)[] = [
  'version',
  'put foo bar',
  'put foo two --prev-kv',
  { run: 'put piped', input: 'from a pipe' },
  { run: ['put', 'spaces and ü', '--', '-x'] },
  'endpoint hashkv',
  'endpoint hashkv -w json',
  'endpoint hashkv -w table',
  'put foo -w json',
  'put foo --ignore-value',
  'put none --ignore-value',
  { run: ['put', '', 'x'] },
  'put foo x --lease 1234',
  'get foo',
  'get foo -w json',
  'get foo -w fields',
  'get foo --hex',
  'get foo --print-value-only',
  'get foo --rev 2',
  'get foo --rev 100',
  'get none',
  { run: ['get', '--prefix', ''] },
  { run: ['get', '--prefix', '', '--keys-only', '--order', 'DESCEND', '--sort-by', 'MODIFY'] },
  { run: ['get', '--prefix', '', '--count-only', '-w', 'fields'] },
  { run: ['get', '--from-key', 'g', '--limit', '1'] },
  { run: ['get', '--prefix', '', '--stream'] },
  { run: ['get', '--prefix', '', '--stream', '--order', 'DESCEND'] },
  'get foo --consistency s',
  'get a z --min-mod-rev 3',
  { run: 'txn', input: 'value("foo") = "two"\n\nput foo three\nget foo\n\nget foo\n\n' },
  { run: 'txn', input: 'mod("foo") > "100"\n\nput foo no\n\nget foo\ndel piped\n\n' },
  { run: 'txn', input: '\nput a 1\nput a 2\n\n\n' },
  { run: 'txn -i', input: 'create("new") = "0"\n\nput new key\n\n\n' },
  'del foo --prev-kv',
  'del none',
  'del a z --range --prev-kv',
  { run: 'watch foo --rev 2 --prev-kv', lines: 15 },
  { run: 'watch --prefix p --rev 1 -w json', lines: 1 },
  {
    run: 'watch -i',
    input: 'watch foo --rev 2\nwatch --rev 3 a z\n',
    lines: 18,
    sorted: true,
  },
  { run: 'watch -i', input: 'watch nothing\nprogress\n', lines: 1 },
  { run: 'compaction 5' },
  'compaction 5',
  'compaction 1000',
  'get foo --rev 2',
  { run: 'watch foo --rev 2' },
  { run: 'lease grant 600', save: ['lease', /lease (\w+) granted/] },
  'put leased x --lease={lease}',
  'lease keep-alive --once {lease}',
  { run: 'lease keep-alive {lease}', lines: 1 },
  'lease list',
  'lease timetolive {lease} --keys',
  'lease revoke {lease}',
  'lease revoke {lease}',
  'lease timetolive {lease}',
  'lease keep-alive --once {lease}',
  'get leased',
  'lock door echo inside',
  'lock door false',
  { run: 'lock door --ttl 5', lines: 1 },
  { run: 'elect chief me', lines: 2 },
  { run: 'elect -l chief', lines: 0 },
  'member list',
  'member list -w table',
  'member list -w json',
  { run: 'member list', save: ['member', /^(\w+), started/] },
  'member add m2',
  {
    run: 'member add m2 --peer-urls http://m2.weur:2380 --learner',
    save: ['added', /^Member +(\w+) added/],
  },
  'member remove {added}',
  'member update {member} --peer-urls nonsense',
  'member remove 1234',
  'member promote 1234',
  'endpoint health',
  'endpoint health --cluster -w json',
  'endpoint status -w json',
  'alarm list',
  'alarm disarm',
  'defrag',
  'move-leader 1234',
  'move-leader {member}',
  'downgrade validate 3.6',
  'downgrade validate 3.1',
  'downgrade cancel',
  'snapshot save {dir}/backup.db',
  'auth status',
  'auth enable',
  { run: 'user add root:secret' },
  { run: 'user add ann --interactive=false', input: 'pw\n' },
  'user add ann:pw',
  'user add open --no-password',
  'user add :x',
  'role add reader',
  'role add reader',
  'role grant-permission reader read foo',
  'role grant-permission reader readwrite mine/ --prefix',
  'role grant-permission nobody read foo',
  'role get reader',
  'role list',
  'user grant-role ann reader',
  'user grant-role ann none',
  'user get ann',
  'user get ann --detail',
  'user list',
  'role add root',
  'user grant-role root root',
  'auth enable',
  'get foo',
  { run: ['get', 'foo', '--user', 'ann:wrong'] },
  { run: ['get', 'foo', '--user', 'nobody:pw'] },
  { run: ['get', 'foo', ...ANN] },
  { run: ['put', 'foo', 'x', ...ANN] },
  { run: ['put', 'mine/x', 'y', ...ANN] },
  { run: ['get', '--prefix', 'mine/', ...ANN] },
  { run: ['get', '--prefix', '', ...ANN] },
  { run: ['watch', 'other', ...ANN] },
  { run: ['watch', '--prefix', 'mine/', '--rev', '1', ...ANN], lines: 1 },
  { run: ['user', 'list', ...ANN] },
  { run: ['endpoint', 'status', '-w', 'json', ...ANN] },
  { run: ['compaction', '6', ...ANN] },
  { run: ['member', 'list', ...ROOT] },
  { run: ['role', 'revoke-permission', 'reader', 'mine/', '--prefix', ...ROOT] },
  { run: ['get', 'mine/x', ...ANN] },
  { run: ['user', 'passwd', 'ann', '--interactive=false', ...ROOT], input: 'new\n' },
  { run: ['user', 'revoke-role', 'ann', 'reader', ...ROOT] },
  { run: ['user', 'delete', 'root', ...ROOT] },
  { run: ['user', 'delete', 'ann', ...ROOT] },
  { run: ['role', 'delete', 'reader', ...ROOT] },
  { run: ['auth', 'status', ...ROOT] },
  { run: ['auth', 'disable', ...ROOT] },
  'auth status',
]

/** How long a command must be silent before its output counts as complete. */
const QUIET_MS = 300

/** Patterns for server-specific output, and their placeholders. */
const PLACEHOLDERS: readonly (readonly [RegExp, string])[] = [
  [/^ETCD_INITIAL_CLUSTER=.*$/gm, 'ETCD_INITIAL_CLUSTER'],
  [/https?:\/\/(127\.0\.0\.1:\d+|m1\.weur:2380)/g, 'URL'],
  [/\b(default|m1)\b/g, 'NAME'],
  [/"(cluster_id|member_id|raft_term|ID|leader|raftIndex|raftTerm|raftAppliedIndex)":\d+/g, '$1'],
  [/"(ID|id|Leader|RaftIndex|RaftAppliedIndex|DBSize\w*)" ?: ?[\da-f]+/g, '$1'],
  [/\b\d+(\.\d)? [kMG]B\b|\b\d+%/g, 'SIZE'],
  // In a status line: the term, the last log index and the applied index.
  [/(true|false)((?:,| │) +)\d+(?:,| │) +(\d+)(?:,| │) +\3\b/g, '$1$2INDEX'],
  [/"(ttl|TTL)"( ?: ?)\d+/g, '"$1"$2TIME'],
  [/"(dbSize|dbSizeInUse|dbSizeQuota)":\d+/g, '$1'],
  // Also matches the output of --hex.
  [/"(ClusterID|MemberID|RaftTerm)" : [\da-f]+/g, '$1'],
  // Must come after the patterns above, because this one can also match a decimal ID.
  [/\b[0-9a-f]{12,16}\b/g, 'ID'],
  [/[\d.]+[mµ]?s\b/g, 'TIME'],
  // Table widths depend on the contents.
  [/─+/g, '─'],
  [/ +/g, ' '],
]

/** A program and the cluster that it runs against. */
export interface Side {
  readonly program: readonly string[]
  readonly url: string
  readonly saved: Map<string, string>
}

export interface StepResult {
  readonly code: number | null
  readonly output: string
  readonly errors: string
}

export function run(step: Step, side: Side): Promise<StepResult> {
  const words = typeof step.run === 'string' ? step.run.split(' ') : step.run
  const args = words.map((word) =>
    word.replace(/\{(\w+)\}/g, (_, name) => side.saved.get(name) ?? ''),
  )
  const [program = '', ...programArgs] = side.program
  const child = spawn(program, [...programArgs, '--endpoints', side.url, ...args], {
    env: { PATH: process.env.PATH },
    timeout: 15_000,
  })
  let output = ''
  let errors = ''
  let quiet: NodeJS.Timeout | undefined
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text
    if (step.lines === undefined || output.split('\n').length <= step.lines) return
    clearTimeout(quiet)
    quiet = setTimeout(() => child.kill('SIGINT'), QUIET_MS)
  })
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    errors += text
  })
  // The program may already have exited because of invalid arguments.
  child.stdin.on('error', () => {})
  // An interactive command exits when stdin closes, so keep it open.
  if (step.lines === undefined) child.stdin.end(step.input ?? '')
  else child.stdin.write(step.input ?? '')
  return new Promise((resolve) => {
    child.once('close', (code) => resolve({ code, output, errors }))
  })
}

/** Returns stdout with placeholders for the values that vary between servers or calls. */
export function normalizeOutput({ output }: StepResult, step: Step, side: Side): string {
  const found = step.save?.[1].exec(output)?.[1]
  if (step.save && found !== undefined) side.saved.set(step.save[0], found)
  // The directory comes first, because a placeholder can match part of its random name.
  let text = output.replaceAll(side.saved.get('dir') ?? '', 'DIR')
  for (const [pattern, name] of PLACEHOLDERS) text = text.replace(pattern, name)
  return step.sorted ? text.split('\n').sort().join('\n') : text
}

/** Returns the lines on stderr, without etcdctl's log lines. */
export function errorLines({ errors }: StepResult, side: Side): string[] {
  // Only quorate names the target of a write.
  const lines = errors.split('\n').filter((line) => !/^($|\{"level"|Target: )/.test(line))
  return lines.map((line) => line.replaceAll(side.saved.get('dir') ?? '', 'DIR'))
}
