/** The start banner. test/integration/start/banner.test.ts runs the commands that it prints. */
import { expect, test } from 'vitest'
import { configuredRegions } from '../../../../src/cluster/regions.ts'
import { banner } from '../../src/cluster/banner.ts'
import { MAX_MEMBERS, parseOptions } from '../../src/cluster/options.ts'

function bannerFor(flags: string, authRequired = false, dir = '.quorate'): string {
  const options = parseOptions(flags.split(' ').filter(Boolean), {})
  if (options === 'help') throw new Error('expected options')
  const { port, tls, members: count = 3, separate = false } = options
  const members = configuredRegions({}, MAX_MEMBERS).map((region, i) => ({
    name: `m${i + 1}`,
    region,
    port: port + 2 + i,
  }))
  return banner(
    { initialMembers: members.slice(0, count), replicas: [], separate },
    { scheme: tls === undefined ? 'http' : 'https', common: port, members },
    new Map(members.map(({ name }) => [name, 4_194_304])),
    dir,
    { ...options, authRequired },
  )
}

test.each([
  '',
  `--separate --members ${MAX_MEMBERS} --port 65000 --rtt world:apac-ne`,
  '--strict',
  '--auto-tls',
  '--cert-file a.pem --key-file a.key',
  '--auto-tls --client-cert-auth --trusted-ca-file ca.pem --separate --port 65000',
])('shows the dashboard and a put within 80 columns, with flags "%s"', (flags) => {
  for (const text of [bannerFor(flags), bannerFor(flags, true)]) {
    const url = /serves etcd's v3 API on (\S+)/.exec(text)?.[1]
    expect(text).toContain(`${url}/ui\n`)
    expect(text).toContain(`npx quorate put hello world --endpoints ${url}`)
    expect(text.split('\n').filter((line) => line.length > 80)).toEqual([])
  }
})

test('quotes the path of the certificate for the shell', () => {
  expect(bannerFor('--auto-tls', false, "Ann's data")).toContain(`--cacert 'Ann'\\''s data/`)
})
