import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { type IncomingMessage, request as plainRequest } from 'node:http'
import { request } from 'node:https'
import { connect, createServer } from 'node:net'
import { join, relative } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { extension, Id, issue, selfSigned } from '../../../packages/grpc/src/certificates.ts'
import { der, SEQUENCE } from '../../../packages/grpc/src/der.ts'
import {
  address,
  root,
  type Started,
  start,
  temporaryDir,
  waitFor,
} from '../../harness/processes.ts'
import { hasDisks, type Machine, machines, ready } from './machine.ts'

interface Listed {
  readonly ID: string
  readonly name?: string
  readonly clientURLs?: readonly string[]
  readonly peerURLs?: readonly string[]
}

async function call<T>(url: string, path: string, body: object = {}): Promise<T> {
  const signal = AbortSignal.timeout(10_000)
  const answer = await fetch(`${url}${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal,
  })
  if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`)
  return (await answer.json()) as T
}

const put = (url: string, key: string, value: string) =>
  call(url, '/v3/kv/put', { key: btoa(key), value: btoa(value) })

async function get(url: string, key: string): Promise<string | undefined> {
  const { kvs } = await call<{ kvs?: { value: string }[] }>(url, '/v3/kv/range', { key: btoa(key) })
  return kvs?.[0] && atob(kvs[0].value)
}

/** Linearizable: that one machine is ready does not say that another has heard of it yet. */
const membersOf = async (url: string) =>
  (await call<{ members: Listed[] }>(url, '/v3/cluster/member/list', { linearizable: true }))
    .members

test('three machines with a secret are a cluster: one dies and comes back, one is added, one removed', async () => {
  const dir = temporaryDir(onTestFinished)
  const secret = join(dir, 'secret')
  writeFileSync(secret, 'no more than a secret of this test')
  const [m1, m2, m3, m4] = await machines(dir, 'm1', 'm2', 'm3', 'm4')
  if (!m1 || !m2 || !m3 || !m4) throw new Error('four machines were asked for')
  const founders = [m1, m2, m3].map(({ name, peerURL }) => `${name}=${peerURL}`).join()
  const flags = ['--peer-secret-file', secret, '--initial-cluster', founders]
  // Two are enough to begin; the third comes late.
  const [first, second] = [m1.run(...flags), m2.run(...flags)]
  await ready(first, second)
  await ready(m3.run(...flags))
  await put(m2.url, 'a', 'before')
  expect((await membersOf(m1.url)).map(({ name }) => name).sort()).toEqual(['m1', 'm2', 'm3'])
  expect((await membersOf(m1.url)).map(({ clientURLs }) => clientURLs?.[0]).sort()).toEqual(
    [m1, m2, m3].map(({ url }) => url).sort(),
  )

  // Whoever does not know the secret gets nothing, not even a refusal that he could read.
  const { port } = new URL(m2.peerURL)
  const stranger = connect(Number(port), '127.0.0.1')
  stranger
    .on('error', () => {})
    .end('GET /default/m2 HTTP/1.1\r\nHost: peer.quorate.internal\r\n\r\n')
  expect(await text(stranger).catch(() => '')).not.toContain('HTTP')
  // Nor does he keep a connection by saying nothing: there are only so many.
  let isCut = false
  connect(Number(port), '127.0.0.1')
    .on('error', () => {})
    .on('close', () => (isCut = true))
    .resume()

  first.child.kill('SIGKILL')
  expect(
    await waitFor(
      () =>
        put(m2.url, 'a', 'without m1').then(
          () => true,
          () => false,
        ),
      20_000,
    ),
  ).toBe(true)
  await ready(m1.run(...flags))
  expect(await get(m1.url, 'a')).toBe('without m1')

  // As in etcd, not before m1 has been there again for five seconds.
  let member: Listed | undefined
  const add = async () => {
    const added = { peerURLs: [m4.peerURL] }
    member = (await call<{ member: Listed }>(m1.url, '/v3/cluster/member/add', added)).member
    return true
  }
  expect(await waitFor(() => add().catch(() => false), 30_000)).toBe(true)
  const fourth = m4.run('--peer-secret-file', secret, '--initial-cluster-state', 'existing')
  await ready(fourth)
  expect(await get(m4.url, 'a')).toBe('without m1')
  expect((await membersOf(m2.url)).find(({ ID }) => ID === member?.ID)?.name).toBe('m4')
  await call(m1.url, '/v3/cluster/member/remove', { ID: member?.ID })
  expect(await fourth.exited).toBe(0)
  expect(await m4.run('--peer-secret-file', secret).exited, 'a removed member stays away').toBe(0)
  expect(await waitFor(() => isCut, 15_000)).toBe(true)
})

test('a founder with another token is left out, until it has the right one', async () => {
  const [m1, m2, m3] = await machines(temporaryDir(onTestFinished), 'm1', 'm2', 'm3')
  if (!m1 || !m2 || !m3) throw new Error('three machines were asked for')
  const ours = ['--initial-cluster-token', 'ours']
  const stranger = m3.run('--initial-cluster-token', 'theirs')
  await ready(m1.run(...ours), m2.run(...ours))
  await put(m1.url, 'a', 'ours')
  const isTold = () => stranger.output().includes('another --initial-cluster-token')
  expect(await waitFor(isTold, 30_000)).toBe(true)
  await expect(get(m3.url, 'a')).rejects.toThrow('waits for its cluster')
  stranger.child.kill()
  await stranger.exited
  rmSync(m3.dir, { recursive: true })
  await ready(m3.run(...ours))
  expect(await get(m3.url, 'a')).toBe('ours')
})

test('a start that failed for a taken port leaves the next one free to say another', async () => {
  const dir = temporaryDir(onTestFinished)
  const [m1, taken] = await machines(dir, 'm1', 'taken')
  if (!m1 || !taken) throw new Error('two machines were asked for')
  const by = createServer().listen(Number(new URL(taken.peerURL).port), '127.0.0.1')
  onTestFinished(() => void by.close())
  const at = (url: string) => [
    ...['--initial-cluster', `m1=${url}`, '--initial-advertise-peer-urls', url],
    ...['--listen-peer-urls', url],
  ]
  const refused = m1.run(...at(taken.peerURL))
  expect(await refused.exited, refused.output()).toBe(1)
  await ready(m1.run(...at(m1.peerURL), '--listen-client-http-urls', taken.url))
  for (const url of [m1.url, taken.url])
    expect((await membersOf(url))[0]?.peerURLs).toEqual([m1.peerURL])
})

test('one that is left of two begins anew by itself, also where auth is on', async () => {
  const dir = temporaryDir(onTestFinished)
  const [m1, m2] = await machines(dir, 'm1', 'm2')
  if (!m1 || !m2) throw new Error('two machines were asked for')
  const both = [m1.run(), m2.run()]
  await ready(...both)
  await call(m1.url, '/v3/auth/user/add', { name: 'root', password: 'pw' })
  await call(m1.url, '/v3/auth/user/grant', { user: 'root', role: 'root' })
  await call(m1.url, '/v3/auth/enable')
  for (const { child } of both) child.kill('SIGKILL')
  await Promise.all(both.map(({ exited }) => exited))
  await ready(m2.run('--force-new-cluster'))
  // A token is a write.
  const root = { name: 'root', password: 'pw' }
  expect(await call(m2.url, '/v3/auth/authenticate', root)).toHaveProperty('token')
})

test('a flag that is forgotten takes nothing from members that came after it', async () => {
  const dir = temporaryDir(onTestFinished)
  const [m1, m2, m3] = await machines(dir, 'm1', 'm2', 'm3')
  if (!m1 || !m2 || !m3) throw new Error('three machines were asked for')
  const founders = [m1, m2].map(({ name, peerURL }) => `${name}=${peerURL}`).join()
  const both = [m1, m2].map((machine) => machine.run('--initial-cluster', founders))
  await ready(...both)
  for (const { child } of both) child.kill('SIGKILL')
  await Promise.all(both.map(({ exited }) => exited))
  const first = m2.run('--force-new-cluster')
  await ready(first)
  await call(m2.url, '/v3/cluster/member/add', { peerURLs: [m3.peerURL] })
  await ready(m3.run('--initial-cluster-state', 'existing'))
  first.child.kill('SIGKILL')
  await first.exited
  const second = m2.run('--force-new-cluster')
  await ready(second)
  expect(await membersOf(m3.url)).toHaveLength(2)
  expect(second.output()).toContain('was already applied')
})

test('--force-new-cluster works on a member that was added later', async () => {
  const [m1, m2] = await machines(temporaryDir(onTestFinished), 'm1', 'm2')
  if (!m1 || !m2) throw new Error('expected two machines')
  const first = m1.run('--initial-cluster', `m1=${m1.peerURL}`)
  await ready(first)
  await call(m1.url, '/v3/cluster/member/add', { peerURLs: [m2.peerURL] })
  const second = m2.run('--initial-cluster-state', 'existing')
  await ready(second)
  for (const { child } of [first, second]) child.kill('SIGKILL')
  await Promise.all([first.exited, second.exited])
  await ready(m2.run('--force-new-cluster'))
  expect(await membersOf(m2.url)).toHaveLength(1)
}, 120_000)

test('--force-new-cluster is used up on a cluster of one and on an empty directory', async () => {
  const [m1, m2] = await machines(temporaryDir(onTestFinished), 'm1', 'm2')
  if (!m1 || !m2) throw new Error('two machines were asked for')
  const flags = ['--initial-cluster', `m1=${m1.peerURL}`, '--strict-reconfig-check=false']
  const restart = async (previous: Started): Promise<Started> => {
    previous.child.kill('SIGKILL')
    await previous.exited
    const next = m1.run(...flags, '--force-new-cluster')
    await ready(next)
    return next
  }
  const first = m1.run(...flags)
  await ready(first)
  const second = await restart(first)
  await call(m1.url, '/v3/cluster/member/add', { peerURLs: [m2.peerURL] })
  await ready(m2.run('--initial-cluster-state', 'existing', '--force-new-cluster'))
  await restart(second)
  for (const { url } of [m1, m2]) expect(await membersOf(url)).toHaveLength(2)
}, 120_000)

test('with a password, root can log in without the third member, and the peer port is closed', async () => {
  const dir = temporaryDir(onTestFinished)
  const root = { name: 'root', password: 'a long password' }
  vi.stubEnv('QUORATE_ROOT_PASSWORD', root.password)
  vi.stubEnv('XDG_STATE_HOME', dir)
  onTestFinished(() => void vi.unstubAllEnvs())
  const [m1, m2] = await machines(dir, 'm1', 'm2', 'm3')
  if (!m1 || !m2) throw new Error('three machines were asked for')
  await ready(m1.run(), m2.run())
  expect(await call(m2.url, '/v3/auth/authenticate', root)).toHaveProperty('token')
  expect(await (await fetch(m1.peerURL)).text()).toContain('this port speaks TLS')
})

test('nobody says himself from where he calls', async () => {
  vi.stubEnv('QUORATE_OPEN', 'true')
  onTestFinished(() => void vi.unstubAllEnvs())
  const [m1] = await machines(temporaryDir(onTestFinished), 'm1')
  if (!m1) throw new Error('a machine was asked for')
  const member = m1.run('--initial-cluster', `m1=${m1.peerURL}`)
  await ready(member)
  const headers = { host: 'db.example', 'cf-connecting-ip': '192.0.2.66' }
  const asked = plainRequest(`${m1.url}/v3/auth/user/add`, { method: 'POST', headers })
  asked.end('{"name":"ann","password":"pw"}')
  const [answer] = (await once(asked, 'response')) as [IncomingMessage]
  expect(answer.resume().statusCode).toBe(200)
  expect(await waitFor(() => member.output().includes('"audit"'), 5000)).toBe(true)
  expect(member.output()).not.toContain('192.0.2.66')
})

test.runIf(hasDisks)('a full disk is said to be full', async () => {
  const dir = temporaryDir(onTestFinished)
  const [m1] = await machines(dir, 'm1')
  if (!m1) throw new Error('a machine was asked for')
  const member = m1.runOnDisk(6)
  await ready(member)
  const value = randomBytes(200_000).toString('hex')
  await expect(
    (async () => {
      for (let i = 0; i < 100; i++) await put(m1.url, 'a', value)
    })(),
  ).rejects.toThrow()
  expect(await waitFor(() => member.output().includes('SQLITE_FULL'), 10_000)).toBe(true)
})

test("who has to show a certificate to clients' ports has to for metrics; paths may be relative", async () => {
  const dir = temporaryDir(onTestFinished)
  const authority = issue([[Id.commonName, 'tests']], 1, [
    extension(Id.basicConstraints, der(SEQUENCE, Buffer.of(1, 1, 0xff))),
  ])
  const ann = issue([[Id.commonName, 'ann']], 1, [], authority.issuer)
  const { cert, key } = selfSigned(1)
  const fileOf = (name: string, content: string) => {
    writeFileSync(join(dir, name), content)
    return relative(root, join(dir, name))
  }
  const [certFile, keyFile] = [fileOf('cert', cert), fileOf('key', key)]
  const [machine, other] = await machines(dir, 'm1', 'm2')
  if (!machine || !other) throw new Error('two machines were asked for')
  const peerURL = machine.peerURL.replace('http:', 'https:')
  // Clients are served in clear here, and metrics are not all the same.
  const metrics = other.url.replace('http:', 'https:')
  const started = machine.run(
    ...['--initial-cluster', `m1=${peerURL}`, '--initial-advertise-peer-urls', peerURL],
    ...['--listen-peer-urls', peerURL, '--peer-cert-file', certFile, '--peer-key-file', keyFile],
    ...['--listen-metrics-urls', metrics, '--cert-file', certFile, '--key-file', keyFile],
    ...['--client-cert-auth', '--trusted-ca-file', fileOf('ca', authority.cert)],
  )
  await ready(started)
  const statusFor = (by: object) =>
    new Promise<number | undefined>((resolve, reject) => {
      request(`${metrics}/health`, { ca: cert, agent: false, ...by }, (answer) =>
        resolve(answer.resume().statusCode),
      )
        .on('error', reject)
        .end()
    })
  expect(await statusFor({ cert: ann.cert, key: ann.key })).toBe(200)
  await expect(statusFor({})).rejects.toThrow()
  const isLogged = () => started.output().includes('rejected connection on client endpoint')
  expect(await waitFor(isLogged, 5000)).toBe(true)
})

test('clients, peers and metrics are served by Unix sockets, also after a death', async () => {
  const dir = temporaryDir(onTestFinished)
  const [m1, m2] = await machines(dir, 'm1', 'm2')
  if (!m1 || !m2) throw new Error('two machines were asked for')
  const run = ({ name, run }: Machine, client = `${name}.sock`) => {
    const [own, peer] = [`unix://${dir}/${client}`, `unix://${dir}/${name}.peer`]
    return run(
      ...['--initial-cluster', `m1=unix://${dir}/m1.peer,m2=unix://${dir}/m2.peer`],
      ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
      ...['--listen-client-urls', own, '--advertise-client-urls', own],
      ...['--listen-metrics-urls', `unix://${relative(root, dir)}/${name}.metrics`],
    )
  }
  const ask = async (socket: string, path: string, body?: object) => {
    const method = body ? 'POST' : 'GET'
    const asked = plainRequest({ socketPath: join(dir, socket), path, method, agent: false })
    const [answer] = await once(asked.end(JSON.stringify(body)), 'response')
    return text(answer)
  }
  const [first, second] = [run(m1), run(m2)]
  await ready(first, second)
  await ask('m1.sock', '/v3/kv/put', { key: btoa('a'), value: btoa('by socket') })
  expect(await ask('m2.metrics', '/health')).toContain('"health":"true"')
  expect(statSync(join(dir, 'm1.peer')).mode & 0o077).toBe(0)

  second.child.kill('SIGKILL')
  await second.exited
  // Neither the socket of who lives is taken away, nor a file.
  writeFileSync(join(dir, 'notes'), 'mine')
  for (const taken of ['m1.sock', 'notes']) {
    const refused = run(m2, taken)
    expect(await refused.exited).toBe(1)
    expect(refused.output()).toContain('EADDRINUSE')
  }
  expect(readFileSync(join(dir, 'notes'), 'utf8')).toBe('mine')
  await ready(run(m2))
  for (const socket of ['m1.sock', 'm2.sock'])
    expect(await ask(socket, '/v3/kv/range', { key: btoa('a') })).toContain(btoa('by socket'))
})

test('an address that is named with TLS and without speaks both', async () => {
  const [m1] = await machines(temporaryDir(onTestFinished), 'm1')
  if (!m1) throw new Error('a machine was asked for')
  const secure = m1.url.replace('http:', 'https:')
  await ready(m1.run('--listen-client-urls', `${m1.url},${secure}`, '--auto-tls'))
  await put(m1.url, 'a', 'in clear')
  const ca = readFileSync(join(m1.dir, 'tls/cert.pem'))
  const asked = request(`${secure}/v3/kv/range`, { method: 'POST', ca, agent: false })
  const [answer] = await once(asked.end(JSON.stringify({ key: btoa('a') })), 'response')
  expect(await text(answer)).toContain(btoa('in clear'))
})

test('a single member starts with common flags, limits requests, and reports its memory', async () => {
  const [m1, spare] = await machines(temporaryDir(onTestFinished), 'm1', 'spare')
  if (!m1 || !spare) throw new Error('two machines were asked for')
  const member = m1.run(
    ...['--initial-cluster', `m1=${m1.peerURL}`, '--listen-metrics-urls', spare.url],
    ...['--listen-peer-urls', m1.peerURL.replace('127.0.0.1', '0.0.0.0')],
    ...['--max-request-bytes', '2000', '--unsafe-no-fsync'],
  )
  await ready(member)
  expect(member.output()).toContain(`listening for peers on ${m1.peerURL} instead`)
  await put(m1.url, 'a', 'x'.repeat(1900))
  await expect(put(m1.url, 'a', 'x'.repeat(2000))).rejects.toThrow('request is too large')
  for (const url of [m1.url, spare.url])
    expect(await (await fetch(`${url}/metrics`)).text()).toMatch(
      /^process_resident_memory_bytes [1-9]\d+$/m,
    )
})

test('keys move to a cluster of npm start by a snapshot, and back', async () => {
  const dir = temporaryDir(onTestFinished)
  const [alone, after] = await machines(dir, 'alone', 'after')
  if (!alone || !after) throw new Error('two machines were asked for')
  const cluster = (machine: typeof alone) => [
    '--initial-cluster',
    `${machine.name}=${machine.peerURL}`,
  ]
  const first = alone.run(...cluster(alone))
  await ready(first)
  await put(alone.url, 'moved', 'there')
  const there = await fetch(`${alone.url}/clusters/default/snapshot`)

  const common = start(['--port', '0', '--data-dir', join(dir, 'common')], { direct: true })
  const url = await address(common)
  const body = await there.arrayBuffer()
  const restored = await fetch(`${url}/clusters/default/restore`, { method: 'POST', body })
  expect(restored.status, await restored.text()).toBe(200)
  expect(await get(url, 'moved')).toBe('there')
  await put(url, 'moved', 'and back')
  const back = await fetch(`${url}/clusters/default/snapshot`)
  writeFileSync(join(dir, 'back.db'), new Uint8Array(await back.arrayBuffer()))

  const missing = after.run(...cluster(after), '--initial-snapshot', join(dir, 'none.db'))
  expect(await missing.exited, 'it does not wait for a file that is not there').toBe(1)
  await ready(after.run(...cluster(after), '--initial-snapshot', join(dir, 'back.db')))
  expect(await get(after.url, 'moved')).toBe('and back')

  first.child.kill('SIGTERM')
  await first.exited
  expect(first.child.signalCode).toBe('SIGTERM')
  await ready(alone.run())
  expect(await get(alone.url, 'moved')).toBe('there')
})
