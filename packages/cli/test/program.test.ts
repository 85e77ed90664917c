/** Argument parsing and command behavior, without a cluster. */
// @module-tag slow
import { once } from 'node:events'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { buffer, json } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test, vi } from 'vitest'
import manifest from '../../../package.json' with { type: 'json' }
import { PROPOSAL_TIMEOUT_MS } from '../../../src/limits.ts'
import { settle } from '../../../test/harness/event-loop.ts'
import { leafCommands, renderHelp } from '../scripts/docs.ts'
import { getRequest } from '../src/commands/get.ts'
import { endpointUrls } from '../src/connect.ts'
import { globalsOf, parseDuration } from '../src/globals.ts'
import { splitWords } from '../src/input.ts'
import { programWith, run } from '../src/program.ts'
import { runCommand } from '../src/spawn.ts'
import { beforeCommand } from '../src/target.ts'
import { quorate, replaceStream, serve } from './run.ts'

// `lease keep-alive` sleeps between renewals.
vi.mock('node:timers/promises', () => ({ setTimeout: async () => {} }))

const root = fileURLToPath(new URL('../../..', import.meta.url))

test('every command has a description and examples that parse', async () => {
  const parseCommand = await createParser()
  const program = await programWith()
  for (const leaf of leafCommands(program)) {
    expect(leaf.description(), leaf.name()).toMatch(/^[A-Z].*\.$/s)
    const [, examples = ''] = renderHelp(leaf).split('\nExample:\n')
    const lines = [...examples.matchAll(/\bquorate (.*?)(?= [|<>] |$)/gm)]
    expect(lines.length, leaf.name()).toBeGreaterThan(0)
    for (const [, line = ''] of lines) expect(await parseCommand(line), line).toBe(leaf.name())
  }
})

test('a value that the client rejects is reported as a bad argument', async () => {
  const { code, err } = await quorate(['--cluster-name', '../a', 'get', 'k'])
  expect(err).toMatch(/^Error: connect: options.cluster must be .*\n$/)
  expect(code).toBe(128)
})

/**
 * Matches a command up to a pipe, a redirection or a comment. Skips `quorate etcd`, which has its
 * own flags.
 */
const COMMAND = /^(?:npx )?(?:quorate|etcdctl) (?!etcd )(.*?)(?= [|<>]| +#| {3,}|$)/

test('every command in the documentation parses', async () => {
  const pages = globSync('{README,docs/**/*}.md', { cwd: root }).map((file) =>
    readFileSync(join(root, file), 'utf8'),
  )
  const code = pages.flatMap((page) => [...page.matchAll(/^```(\w*)\n(.*?)^```$/gms)])
  const lines = code
    .filter(([, language = '', block]) => /^(?:sh)?$/.test(language) && !block?.includes('Usage:'))
    .flatMap(([, , block = '']) => block.replace(/\\\n\s*/g, '').split('\n'))
    .flatMap((line) => COMMAND.exec(line.replace(/<\w[^>]*>/g, '12'))?.[1] ?? [])
  expect(lines.length).toBeGreaterThan(20)
  const parseCommand = await createParser()
  for (const line of lines) expect(await parseCommand(line), line).not.toBe('')
})

/** Returns a function that names the command that a line calls, or throws if the line is invalid. */
async function createParser(): Promise<(line: string) => Promise<string>> {
  let name = ''
  const program = await programWith()
  for (const command of leafCommands(program)) {
    command.exitOverride()
    command.action(() => {
      name = command.name()
    })
  }
  return async (line) => {
    name = ''
    await program.parseAsync(splitWords(line), { from: 'user' })
    return name
  }
}

test('parses Go durations', () => {
  expect(['500ms', '5s', '1m30s', '1.5h'].map(parseDuration)).toEqual([
    500, 5000, 90_000, 5_400_000,
  ])
  for (const text of ['', '5', '5 s', 'soon']) expect(() => parseDuration(text)).toThrow(/1m30s/)
})

test('an endpoint’s scheme is optional, and environment variables fill in for missing flags', async () => {
  process.env.ETCDCTL_ENDPOINTS = 'a:1, http://b:2'
  process.env.ETCDCTL_HEX = 'x'
  try {
    const program = await programWith('version')
    await program.parseAsync(['version', '-w', 'json'], { from: 'user' })
    const globals = globalsOf(program)
    expect(endpointUrls(globals)).toEqual(['http://a:1', 'http://b:2'])
    expect(endpointUrls({ ...globals, cacert: 'ca.pem' })).toEqual(['https://a:1', 'http://b:2'])
    expect(endpointUrls({ ...globals, insecureTransport: false })[0]).toBe('https://a:1')
    expect(endpointUrls({ ...globals, insecureSkipTlsVerify: true })[0]).toBe('https://a:1')
    expect(globals.writeOut).toBe('json')
    await program.parseAsync(['version', '--endpoints=c:3', '--endpoints', 'd:4,e:5'], {
      from: 'user',
    })
    expect(globalsOf(program).endpoints).toEqual(['c:3', 'd:4', 'e:5'])
    expect(() => endpointUrls({ ...globals, endpoints: ['a b'] })).toThrow('invalid endpoint "a b"')
  } finally {
    delete process.env.ETCDCTL_ENDPOINTS
    delete process.env.ETCDCTL_HEX
  }
})

test('ignores empty variables, and parses boolean variables as Go does', async () => {
  const parseWithEnv = async (variables: Readonly<Record<string, string>>) => {
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
    const program = await programWith('version')
    await program.parseAsync(['version', '-w=json'], { from: 'user' })
    vi.unstubAllEnvs()
    return globalsOf(program)
  }
  const defaults = await parseWithEnv({})
  const names = ['ENDPOINTS', 'USER', 'CACERT', 'CERT', 'WRITE_OUT', 'INSECURE_SKIP_TLS_VERIFY']
  const empty = names.flatMap((name) => [`QUORATE_${name}`, `ETCDCTL_${name}`])
  expect(await parseWithEnv(Object.fromEntries(empty.map((name) => [name, ''])))).toEqual(defaults)
  expect(await parseWithEnv({ QUORATE_USER: '', ETCDCTL_USER: 'ann' })).toEqual({
    ...defaults,
    user: 'ann',
  })
  expect(await parseWithEnv({ ETCDCTL_INSECURE_TRANSPORT: 'false' })).toHaveProperty(
    'insecureTransport',
    false,
  )
  const verifiesTls = async (text: string) =>
    !(await parseWithEnv({ ETCDCTL_INSECURE_SKIP_TLS_VERIFY: text })).insecureSkipTlsVerify
  for (const text of ['0', 'f', 'FALSE', 'no']) expect(await verifiesTls(text), text).toBe(true)
  for (const text of ['1', 't', 'True']) expect(await verifiesTls(text), text).toBe(false)
})

test('discovers endpoints from SRV records, including plaintext ones unless disabled', async () => {
  const port = (name: string) => (name.startsWith('_etcd-client-ssl._tcp.') ? 1 : 2)
  vi.doMock('node:dns/promises', () => ({
    resolveSrv: async (name: string) => [{ name: 'm1.test', port: port(name) }],
  }))
  onTestFinished(() => void vi.doUnmock('node:dns/promises'))
  const discover = async (...flags: readonly string[]) => {
    const program = (await programWith('version')).hook('preAction', (_, command) =>
      beforeCommand(command),
    )
    await program.parseAsync(['version', '-d', 'a.test', ...flags], { from: 'user' })
    return globalsOf(program).endpoints
  }
  expect(await discover()).toEqual(['https://m1.test:1', 'http://m1.test:2'])
  expect(await discover('--no-insecure-discovery')).toEqual(['https://m1.test:1'])
})

test('builds a range from a key, a range end, --prefix or --from-key', () => {
  const range = (key: string, end?: string, options = {}) => {
    const request = getRequest(key, end, { consistency: 'l', ...options })
    return [request.key, request.range_end].map((bytes) => bytes && Buffer.from(bytes).toString())
  }
  expect(range('a')).toEqual(['a', undefined])
  expect(range('a', 'c')).toEqual(['a', 'c'])
  expect(range('a', undefined, { prefix: true })).toEqual(['a', 'b'])
  expect(range('', undefined, { prefix: true })).toEqual(['\0', '\0'])
  expect(range('a', undefined, { fromKey: true })).toEqual(['a', '\0'])
  expect(() => range('a', 'b', { prefix: true })).toThrow('a range end cannot be used')
})

test.each([
  ['compact', 'Discard key history'],
  ['user del', 'Delete a user'],
  ['role del', 'Delete a role'],
])('accepts the alias %s', async (line, description) => {
  expect((await quorate([...line.split(' '), '--help'])).out).toContain(description)
})

test.each([
  ['mem list', "unknown command 'mem'"],
  ['member li', "unknown command 'li'"],
])('rejects the abbreviation in %s', async (line, error) => {
  const { code, err } = await quorate(line.split(' '))
  expect([code, err]).toEqual([1, expect.stringContaining(error)])
})

test('--version prints only the package version', async () => {
  const out = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  await run(['--version'])
  expect(out.mock.calls).toEqual([[`${manifest.version}\n`]])
  out.mockRestore()
})

/**
 * For tests that count requests. The client retries after a third of the timeout, so keep it long.
 */
const LONG_TIMEOUT = ['--command-timeout', '60s'] as const

test('accepts Go’s boolean flag syntax, and accepts `true` as a password', async () => {
  const bodies: unknown[] = []
  const url = await serve(async (request, response) => {
    bodies.push(await json(request))
    response.end('{}')
  })
  const command = '--hex=1 user add ann --new-user-password=true'.split(' ')
  expect(await quorate(['--endpoints', url, ...LONG_TIMEOUT, ...command])).toMatchObject({
    code: 0,
  })
  expect(bodies).toMatchObject([{ name: 'ann', password: 'true' }])
})

test('lease keep-alive survives an outage that is shorter than the TTL', async () => {
  let hadOutage = false
  onTestFinished(() => void vi.useRealTimers())
  const url = await serve((_, response) => {
    const isFirst = out.mock.calls.length === 0
    if (isFirst || hadOutage)
      return response.end(
        `{"result":{"header":{"revision":"1"},"ID":"7","TTL":"${isFirst ? 12 : 0}"}}`,
      )
    hadOutage = true
    // The outage is longer than the command timeout and shorter than the 8 s left on the lease.
    // Only the clock moves, because a real outage has no predictable length on a busy machine.
    vi.setSystemTime(Date.now() + 3500)
    return response.destroy()
  })
  const out = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  const endpoint = ['--endpoints', url, '--command-timeout', '3s']
  await run([...endpoint, 'lease', 'keep-alive', '7']).finally(() => out.mockRestore())
  expect(hadOutage).toBe(true)
})

test('does not retry a response that exceeds the maximum string length', async () => {
  let requestCount = 0
  const url = await serve((_, response) => {
    requestCount++
    response.end('{}')
  })
  const decode = vi.spyOn(TextDecoder.prototype, 'decode').mockImplementation(() => {
    throw new RangeError('Invalid string length')
  })
  onTestFinished(() => decode.mockRestore())
  const call = run(['--endpoints', url, ...LONG_TIMEOUT, 'get', 'a'])
  await expect(call).rejects.toThrow('too large to read')
  expect(requestCount).toBe(1)
})

test('does not retry with an invalid certificate', async () => {
  const file = fileURLToPath(import.meta.url)
  const files = ['--cert', file, '--key', file]
  const call = run(['--endpoints', '127.0.0.1:1', ...files, 'get', 'a'])
  await expect(call).rejects.toMatchObject({
    message: expect.stringMatching(/PEM/),
    retryable: false,
  })
})

test('reports a flag value that is not a number', async () => {
  const { code, err } = await quorate('--endpoints 127.0.0.1:1 lock a --ttl soon'.split(' '))
  expect([code, err]).toEqual([1, expect.stringContaining('Expected an integer')])
})

test('get --stream does not request a page until the previous one has been read', async () => {
  let requestCount = 0
  const value = Buffer.alloc(1_000_000).toString('base64')
  const url = await serve((_, response) => {
    requestCount++
    response.end(
      JSON.stringify({
        header: { revision: '1' },
        kvs: [{ key: 'YQ==', value }],
        more: requestCount < 4,
        count: '4',
      }),
    )
  })
  const flags = ['--endpoints', url, ...LONG_TIMEOUT, '--prefix', '--stream']
  const stdout = new PassThrough()
  onTestFinished(replaceStream('stdout', stdout))
  const running = run(['get', 'a', ...flags]).finally(() => stdout.end())
  await once(stdout, 'readable')
  await settle()
  expect(requestCount).toBe(1)
  const [output] = await Promise.all([buffer(stdout), running])
  expect(output).toHaveLength(4 * 1_000_003)
})

test('names the command in the error if it cannot be spawned', async () => {
  const call = runCommand(['true'], { env: { LONG: 'x'.repeat(3_000_000) } })
  await expect(call).rejects.toThrow(/^true: /)
})

test('a command waits for the edge to fail over from a stalled member', async () => {
  const url = await serve((_, response) => {
    setTimeout(() => response.end('{"header":{"revision":"1"}}'), PROPOSAL_TIMEOUT_MS / 3)
  })
  const get = ['--endpoints', url, 'get', 'a']
  expect((await quorate(get)).code).toBe(0)
  expect((await quorate([...get, '--command-timeout', '1s'])).err).toContain('timed out')
})
