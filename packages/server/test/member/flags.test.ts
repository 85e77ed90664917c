/** Every etcd flag is honored, ignored with a warning, or rejected. */
import { chmodSync, closeSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryDir } from '../../../../test/harness/processes.ts'
import { type Flags, readFlags } from '../../src/member/flags.ts'
import { buildSettings } from '../../src/member/settings.ts'
import { listenURLs, parseInitialCluster, peerListenURLs } from '../../src/member/urls.ts'
import { lockDir } from '../../src/runtime/data-dir.ts'

function read(line: string, env: Record<string, string> = {}) {
  const notes: string[] = []
  const argv = line.split(' ').filter((arg) => arg !== '')
  const flags = readFlags(argv, env, (note) => notes.push(note)) as Flags
  const { vars } = buildSettings(flags, { key: null, initialMembers: [] }, [], env)
  return { flags, notes: notes.join('\n'), machine: JSON.parse(vars.QUORATE_MACHINE ?? '') }
}

function configFile(yaml: string): string {
  const file = join(temporaryDir(onTestFinished), 'etcd.yml')
  writeFileSync(file, yaml)
  return `--config-file ${file}`
}

test.each([
  ['--max-request-bytes 1048576', { maxRequestBytes: 1_048_576 }],
  ['--max-request-bytes 33554432', { maxRequestBytes: 1_572_864 }],
  ['--auth-token-ttl 10', { tokenTtlMs: 10_000 }],
  ['--auth-token-ttl 0', { tokenTtlMs: 300_000 }],
  ['--max-learners 3', { maxLearners: 3 }],
  ['--max-txn-ops 10240000', { maxTxnOps: 10_240_000 }],
])('%s reaches the member', (line, machine) => {
  expect(read(line).machine).toMatchObject(machine)
})

test.each([
  '--max-request-bytes=33554432',
  '--unsafe-no-fsync',
  '--wal-dir=/wal',
  '--pre-vote=false',
  '--enable-v2=true',
  '--enable-distributed-tracing',
  '--bcrypt-cost=4',
  '--client-cert-auth',
  '--client-crl-file=crl',
  '--listen-client-http-urls=http://127.0.0.1:1',
])('%s is accepted with a warning', (flag) => {
  expect(read(flag).notes).toContain(flag.replace(/=.*/, ''))
})

test.each([
  ['--bcrypt-cost=12', {}],
  ['--cors=https://a.example', {}],
  ['--host-whitelist=a.example', {}],
  ['--enable-grpc-gateway=false', {}],
  ['--peer-client-cert-file=cert', {}],
  ['--auth-token=jwt,sign-method=HS256,tll=1m', {}],
  ['', { ETCD_PROXY: 'on' }],
  ['', { ETCD_CA_FILE: 'ca' }],
  ['', { ETCD_PEER_CA_FILE: 'ca' }],
  ['', { ETCD_ROOT_PASSWORD: 'correct horse' }],
])('%s %j is rejected, because ignoring it is unsafe', (line, env) => {
  expect(() => read(line, env)).toThrow(/not supported|set together|unknown option/)
})

test.each(['initial-corrupt-check', 'compact-hash-check-enabled', 'enable-lease-checkpoint'])(
  '--experimental-%s does not consume the next flag',
  (name) => {
    expect(read(`--experimental-${name} --client-cert-auth`).flags['client-cert-auth']).toBe(true)
  },
)

test('never silently drops a security setting when a configuration file is used', () => {
  for (const section of ['{ Client-Cert-Auth: yes }', '{ <<: { client-cert-auth: true } }'])
    expect(read(configFile(`client-transport-security: ${section}`)).flags).toMatchObject({
      'client-cert-auth': true,
    })
  expect(() => read(configFile('client-transport-security: true'))).toThrow('must be a map')
  expect(() => read(configFile('discovery-config: { token: t }'))).toThrow('not supported')
  expect(read(configFile('name: a'), { ETCD_CLIENT_CERT_AUTH: 'true' }).notes).toContain(
    '--client-cert-auth is ignored',
  )
})

test('a single member without peer authentication listens for peers on loopback only', () => {
  const listenHosts = (line: string, cluster = 'a=http://a:1') => {
    const urls = listenURLs('http://0.0.0.0:2380,http://[::]:2380', 'listen-peer-urls')
    const selected = peerListenURLs(urls, read(line).flags, parseInitialCluster(cluster), () => {})
    return selected.map(({ address }) => 'host' in address && address.host)
  }
  expect(listenHosts('')).toEqual(['127.0.0.1'])
  expect(listenHosts('--peer-secret-file secret')).toEqual(['0.0.0.0', '::'])
  expect(listenHosts('', 'a=http://a:1,b=http://b:1')).toEqual(['0.0.0.0', '::'])
})

test('allows dotfiles in a member’s data directory and keeps their permissions', async () => {
  const dir = temporaryDir(onTestFinished)
  const profile = join(dir, '.profile')
  writeFileSync(profile, '')
  chmodSync(profile, 0o644)
  await expect(lockDir(dir, 'npm start')).rejects.toThrow('not empty')
  closeSync(await lockDir(dir, 'quorate etcd'))
  expect(statSync(profile).mode & 0o777).toBe(0o644)
})
