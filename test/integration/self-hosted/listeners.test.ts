/** The client, peer and metrics listeners of `quorate etcd`. */
// @module-tag release
import { once } from 'node:events'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { type IncomingMessage, request as plainRequest } from 'node:http'
import { request } from 'node:https'
import { createServer } from 'node:net'
import { join, relative } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { basicConstraints, issue, selfSigned } from '../../../packages/grpc/src/tls/certificates.ts'
import { b64 } from '../../harness/encoding.ts'
import { root, temporaryDir, waitFor } from '../../harness/processes.ts'
import { type Machine, machines, membersOf, put, ready } from './machine.ts'

test.concurrent('after a start fails because a port is in use, the next start can use another port', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const [m1, occupied] = await machines(dir, 'm1', 'taken')
  const blocker = createServer().listen(Number(new URL(occupied.peerURL).port), '127.0.0.1')
  await once(blocker, 'listening')
  onTestFinished(() => void blocker.close())
  const peerFlags = (url: string) => [
    ...['--initial-cluster', `m1=${url}`, '--initial-advertise-peer-urls', url],
    ...['--listen-peer-urls', url],
  ]
  const failed = m1.run(...peerFlags(occupied.peerURL))
  expect(await failed.exited, failed.output()).toBe(1)
  await ready(m1.run(...peerFlags(m1.peerURL), '--listen-client-http-urls', occupied.url))
  for (const url of [m1.url, occupied.url])
    expect((await membersOf(url))[0]?.peerURLs).toEqual([m1.peerURL])
})

test.concurrent('a client cannot spoof its address in the audit log', async ({
  onTestFinished,
}) => {
  const [m1] = await machines(temporaryDir(onTestFinished), 'm1')
  const member = m1.runWith({ QUORATE_OPEN: 'true' }, '--initial-cluster', `m1=${m1.peerURL}`)
  await ready(member)
  const headers = { host: 'db.example', 'cf-connecting-ip': '192.0.2.66' }
  const outgoing = plainRequest(`${m1.url}/v3/auth/user/add`, { method: 'POST', headers })
  outgoing.end('{"name":"ann","password":"pw"}')
  const [response] = (await once(outgoing, 'response')) as [IncomingMessage]
  expect(response.resume().statusCode).toBe(200)
  expect(await waitFor(() => member.output().includes('"audit"'), 60_000)).toBe(true)
  expect(member.output()).not.toContain('192.0.2.66')
})

test.concurrent('--client-cert-auth also applies to the metrics port, and file paths may be relative', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const authority = issue([['commonName', 'tests']], 1, [basicConstraints(true)])
  const ann = issue([['commonName', 'ann']], 1, [], authority.issuer)
  const { cert, key } = selfSigned(1)
  const writeFile = (name: string, content: string) => {
    writeFileSync(join(dir, name), content)
    return relative(root, join(dir, name))
  }
  const [certFile, keyFile] = [writeFile('cert', cert), writeFile('key', key)]
  const [machine, other] = await machines(dir, 'm1', 'm2')
  const peerURL = machine.peerURL.replace('http:', 'https:')
  // The client port uses plain HTTP here, but the metrics port still requires a certificate.
  const metrics = other.url.replace('http:', 'https:')
  const started = machine.run(
    ...['--initial-cluster', `m1=${peerURL}`, '--initial-advertise-peer-urls', peerURL],
    ...['--listen-peer-urls', peerURL, '--peer-cert-file', certFile, '--peer-key-file', keyFile],
    ...['--listen-metrics-urls', metrics, '--cert-file', certFile, '--key-file', keyFile],
    ...['--client-cert-auth', '--trusted-ca-file', writeFile('ca', authority.cert)],
  )
  await ready(started)
  const statusFor = (credentials: object) =>
    new Promise<number | undefined>((resolve, reject) => {
      request(`${metrics}/health`, { ca: cert, agent: false, ...credentials }, (response) =>
        resolve(response.resume().statusCode),
      )
        .on('error', reject)
        .end()
    })
  expect(await statusFor({ cert: ann.cert, key: ann.key })).toBe(200)
  await expect(statusFor({})).rejects.toThrow()
  const isLogged = () => started.output().includes('rejected connection on client endpoint')
  expect(await waitFor(isLogged, 60_000)).toBe(true)
})

test.concurrent('serves clients, peers and metrics on Unix sockets, also after a crash', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const [m1, m2] = await machines(dir, 'm1', 'm2')
  const run = ({ name, run }: Machine, client = `${name}.sock`) => {
    const [clientURL, peerURL] = [`unix://${dir}/${client}`, `unix://${dir}/${name}.peer`]
    return run(
      ...['--initial-cluster', `m1=unix://${dir}/m1.peer,m2=unix://${dir}/m2.peer`],
      ...['--listen-peer-urls', peerURL, '--initial-advertise-peer-urls', peerURL],
      ...['--listen-client-urls', clientURL, '--advertise-client-urls', clientURL],
      ...['--listen-metrics-urls', `unix://${relative(root, dir)}/${name}.metrics`],
    )
  }
  const send = async (socket: string, path: string, body?: object) => {
    const method = body ? 'POST' : 'GET'
    const outgoing = plainRequest({ socketPath: join(dir, socket), path, method, agent: false })
    const [response] = await once(outgoing.end(JSON.stringify(body)), 'response')
    return text(response)
  }
  const [first, second] = [run(m1), run(m2)]
  await ready(first, second)
  await send('m1.sock', '/v3/kv/put', { key: b64('a'), value: b64('by socket') })
  expect(await send('m2.metrics', '/health')).toContain('"health":"true"')
  expect(statSync(join(dir, 'm1.peer')).mode & 0o077).toBe(0)

  second.child.kill('SIGKILL')
  await second.exited
  // A start must not replace a running member's socket or a regular file.
  writeFileSync(join(dir, 'notes'), 'mine')
  for (const existing of ['m1.sock', 'notes']) {
    const failed = run(m2, existing)
    expect(await failed.exited).toBe(1)
    expect(failed.output()).toContain('EADDRINUSE')
  }
  expect(readFileSync(join(dir, 'notes'), 'utf8')).toBe('mine')
  await ready(run(m2))
  for (const socket of ['m1.sock', 'm2.sock'])
    expect(await send(socket, '/v3/kv/range', { key: b64('a') })).toContain(b64('by socket'))
})

test.concurrent('an address that is listed with and without TLS accepts both', async ({
  onTestFinished,
}) => {
  const [m1] = await machines(temporaryDir(onTestFinished), 'm1')
  const secure = m1.url.replace('http:', 'https:')
  await ready(m1.run('--listen-client-urls', `${m1.url},${secure}`, '--auto-tls'))
  await put(m1.url, 'a', 'plain HTTP')
  const ca = readFileSync(join(m1.dir, 'tls/cert.pem'))
  const outgoing = request(`${secure}/v3/kv/range`, { method: 'POST', ca, agent: false })
  const [response] = await once(outgoing.end(JSON.stringify({ key: b64('a') })), 'response')
  expect(await text(response)).toContain(b64('plain HTTP'))
})

test.concurrent('a single member starts with common flags, limits requests, and reports its memory', async ({
  onTestFinished,
}) => {
  const [m1, spare] = await machines(temporaryDir(onTestFinished), 'm1', 'spare')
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
