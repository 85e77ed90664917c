import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { MAX_INITIAL_MEMBERS } from '../../../../src/limits.ts'
import { flagOf, SETTINGS } from '../../../../src/member/settings.ts'
import { temporaryDir } from '../../../../test/harness/processes.ts'
import { HELP, MAX_MEMBERS, OptionError, parseOptions } from '../../src/cluster/options.ts'

const entry = resolve('src/worker/main.ts')
const latencyEntry = resolve('packages/server/src/cluster/latency.worker.ts')
const defaults = {
  port: 2379,
  dataDir: resolve('.quorate'),
  members: undefined,
  regions: undefined,
  replicas: undefined,
  front: true,
  entry,
  verbose: false,
  service: 'quorate',
  isServiceOptional: true,
  rtt: undefined,
  vars: {
    QUORATE_AUTO_COMPACTION_MODE: '',
    QUORATE_AUTO_COMPACTION_RETENTION: '',
    QUORATE_QUOTA_BACKEND_BYTES: '',
    QUORATE_LEADERS: '',
    QUORATE_MAX_WRITES_PER_SECOND: '',
    QUORATE_CORRUPT_CHECK_TIME: '',
    QUORATE_WATCH_PROGRESS_NOTIFY_INTERVAL: '',
    QUORATE_MEMORY_BUDGET_BYTES: String(256 * 2 ** 20),
  },
  separate: undefined,
  strict: false,
  restarts: true,
}
const withVars = (vars: object) => ({ ...defaults, vars: { ...defaults.vars, ...vars } })
const tls = { pair: null, years: 1, trustedCa: undefined, clientCertAuth: false, crl: undefined }

test.each([
  ['no options', [], {}, defaults],
  ['a random port', [], { PORT: '0' }, { ...defaults, port: 0, service: undefined }],
  ['--no-service', ['--no-service'], {}, { ...defaults, service: undefined }],
  ['--service', ['--service', 'a'], {}, { ...defaults, service: 'a', isServiceOptional: false }],
  ['flags', ['--port', '3000', '--members=5'], {}, { ...defaults, port: 3000, members: 5 }],
  [
    'environment variables',
    [],
    { PORT: '3000', DATA_DIR: '/d', MEMBERS: '1', REGIONS: 'weur' },
    { ...defaults, port: 3000, dataDir: '/d', members: 1, regions: ['weur'] },
  ],
  [
    'a flag that overrides a variable',
    ['--port', '3000'],
    { PORT: '4000' },
    { ...defaults, port: 3000 },
  ],
  [
    'compaction',
    ['--auto-compaction-retention', '10m'],
    { QUORATE_AUTO_COMPACTION_RETENTION: '5' },
    withVars({ QUORATE_AUTO_COMPACTION_RETENTION: '10m' }),
  ],
  [
    'compaction variables',
    [],
    { QUORATE_AUTO_COMPACTION_MODE: 'revision', QUORATE_AUTO_COMPACTION_RETENTION: '5' },
    withVars({ QUORATE_AUTO_COMPACTION_MODE: 'revision', QUORATE_AUTO_COMPACTION_RETENTION: '5' }),
  ],
  [
    "strict mode, which implies --separate and production's memory budget",
    ['--strict'],
    {},
    {
      ...withVars({ QUORATE_MEMORY_BUDGET_BYTES: String(80 * 2 ** 20) }),
      strict: true,
      separate: true,
    },
  ],
  ['preferred leaders', ['--leaders', 'm2, weur'], {}, withVars({ QUORATE_LEADERS: 'm2,weur' })],
  [
    'leader placement turned off',
    [],
    { QUORATE_LEADERS: 'off' },
    withVars({ QUORATE_LEADERS: 'off' }),
  ],
  [
    'the corruption check interval',
    ['--corrupt-check-time', '1h30m'],
    {},
    withVars({ QUORATE_CORRUPT_CHECK_TIME: '1h30m' }),
  ],
  [
    'the watch progress interval',
    ['--watch-progress-notify-interval', '5s'],
    {},
    withVars({ QUORATE_WATCH_PROGRESS_NOTIFY_INTERVAL: '5s' }),
  ],
  ['--rtt', ['--rtt', 'world:weur'], {}, { ...defaults, rtt: 'world:weur', entry: latencyEntry }],
  [
    '--rtt with --entry',
    ['--rtt', 'world:weur', '--entry', 'app.ts'],
    {},
    { ...defaults, rtt: 'world:weur', entry: resolve('app.ts') },
  ],
  [
    'process options',
    ['--separate', '--no-restart'],
    {},
    { ...defaults, separate: true, restarts: false },
  ],
  ['--no-grpc', ['--no-grpc'], {}, { ...defaults, front: false }],
  [
    'TLS',
    ['--cert-file=/c', '--key-file', '/k', '--trusted-ca-file', '/ca', '--client-cert-auth'],
    {},
    {
      ...defaults,
      tls: { ...tls, pair: { cert: '/c', key: '/k' }, trustedCa: '/ca', clientCertAuth: true },
    },
  ],
  [
    'auto-TLS',
    ['--auto-tls', '--self-signed-cert-validity', '5'],
    {},
    { ...defaults, tls: { ...tls, years: 5 } },
  ],
  ['--verbose', ['--verbose'], {}, { ...defaults, verbose: true }],
  ['an empty variable as unset', [], { PORT: '' }, defaults],
  [
    'regions with spaces',
    ['--regions', 'wnam, weur'],
    {},
    { ...defaults, regions: ['wnam', 'weur'] },
  ],
])('parses %s', (_, argv, env, expected) => {
  expect(parseOptions(argv, env)).toEqual(expected)
})

test.each([
  [['--port', 'x'], {}, '--port: "x" is not a whole number from 0 to 65525'],
  [['--port', '65535'], {}, '--port: "65535" is not'],
  [[], { PORT: '-1' }, 'PORT: "-1" is not'],
  [['--members', '0'], {}, '--members: "0" is not a whole number from 1 to 9'],
  [['--members', '3.5'], {}, '--members: "3.5" is not'],
  [['--regions', 'mars'], {}, '--regions: unknown region "mars". Valid regions: wnam, enam'],
  [['--regions', 'wnam', '--members', '3'], {}, '--regions: 1 regions for 3 members'],
  [['--leaders', 'm1,M 2'], {}, '--leaders: "M 2" is not a valid member or region name'],
  [[], { QUORATE_MAX_WRITES_PER_SECOND: '1.5' }, '"1.5" is not a whole number from 0 to 999999999'],
  [['--quota-backend-bytes', '1G'], {}, '--quota-backend-bytes: "1G" is not a whole number'],
  [['--corrupt-check-time', '5'], {}, '--corrupt-check-time: "5" is not a duration'],
  [[], { QUORATE_WATCH_PROGRESS_NOTIFY_INTERVAL: '-5s' }, 'INTERVAL: "-5s" is not a duration'],
  [['--data-dir', ''], {}, '--data-dir must not be empty'],
  [
    ['--auto-compaction-mode', 'never'],
    {},
    '--auto-compaction-mode: auto compaction mode "never" is invalid',
  ],
  [
    [],
    { QUORATE_AUTO_COMPACTION_RETENTION: '10' + 'x' },
    'QUORATE_AUTO_COMPACTION_RETENTION: auto compaction retention "10x" is invalid',
  ],
  [['--cert-file', 'x'], {}, '--cert-file and --key-file must be set together'],
  [['--client-cert-auth'], {}, 'TLS options require a certificate'],
  [['--auto-tls', '--client-crl-file', 'x'], {}, '--client-crl-file requires --client-cert-auth'],
  [['--auto-tls', '--no-grpc'], {}, '--no-grpc cannot be combined with TLS'],
  [['--auto-tls', '--self-signed-cert-validity', '0'], {}, '"0" is not a whole number from 1 to'],
  [['--prot', '1'], {}, '--prot'],
  [['--together'], {}, "Unknown option '--together'"],
  [['word'], {}, 'word'],
  [['--replicas', 'oc,moon'], {}, 'unknown region "moon"'],
  [['--replicas', 'oc,oc'], {}, 'oc is listed twice'],
])('rejects %j %j: %s', (argv, env, message) => {
  expect(() => parseOptions(argv, env)).toThrow(OptionError)
  expect(() => parseOptions(argv, env)).toThrow(message)
})

test("quorate dev uses the project's defaults, and separate processes for a new cluster", () => {
  const dataDir = temporaryDir(onTestFinished)
  const project = { defaultDataDir: () => dataDir, boundService: () => 'store' }
  const dev = (...argv: string[]) => parseOptions(argv, {}, project)
  expect(dev()).toMatchObject({
    dataDir,
    service: 'store',
    separate: true,
  })
  expect(dev('--together', '--no-service')).toMatchObject({
    service: undefined,
    separate: undefined,
  })
  writeFileSync(join(dataDir, 'quorate.json'), '{"format":4}')
  expect(dev('--service', 'other')).toMatchObject({ service: 'other', separate: undefined })
  expect(dev('--data-dir', join(dataDir, 'new'))).toMatchObject({ separate: true })
})

test('a local cluster can start with as many members as a deployed one', () => {
  expect(MAX_MEMBERS).toBe(MAX_INITIAL_MEMBERS)
})

test.each(Object.keys(SETTINGS))('the help and the deployment guide list %s', (variable) => {
  expect(HELP).toMatch(new RegExp(`--${flagOf(variable)} [^[]+\\[${variable}]`))
  expect(readFileSync('docs/guides/deploying.md', 'utf8')).toContain(`| \`${variable}\``)
})
