/** `npm start` with TLS: client certificates identify users, and that identity cannot be forged. */
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { kill, start, temporaryDir, waitForUrl } from '../../../../test/harness/processes.ts'
import { etcd } from '../../../../test/proto/generated/etcd.js'
import { basicConstraints, issue } from '../../src/tls/certificates.ts'
import { Assertions } from '../../src/upstream/assertions.ts'
import { Client } from '../client.ts'

test('a client certificate identifies the user, forged tokens fail, and the server certificate persists', async () => {
  const dir = temporaryDir(onTestFinished)
  const isAuthority = basicConstraints(true)
  const authority = issue([['commonName', 'tests']], 1, [isAuthority])
  const ca = join(temporaryDir(onTestFinished), 'ca.pem')
  writeFileSync(ca, authority.cert)
  const args = ['--port', '0', '--data-dir', dir, '--members', '1', '--auto-tls']
  const started = start([...args, '--trusted-ca-file', ca, '--client-cert-auth'], { direct: true })
  const url = await waitForUrl(started)
  const files = ['cert.pem', 'key.pem'].map((name) => join(dir, 'tls', name))
  expect(files.map((file) => statSync(file).mode & 0o777)).toEqual([0o600, 0o600])

  const trusted = readFileSync(files[0] ?? '', 'utf8')
  const connectAs = (name: string): Client => {
    const certificate = issue([['commonName', name]], 1, [], authority.issuer)
    const client = new Client(url, { ca: trusted, cert: certificate.cert, key: certificate.key })
    onTestFinished(() => client.close())
    return client
  }
  const [root, ann] = [connectAs('root'), connectAs('ann')]
  const auth = (method: string, request: Uint8Array) =>
    root.call(`/etcdserverpb.Auth/${method}`, request)
  await auth('UserAdd', etcd.AuthUserAddRequest.encode({ name: 'root', password: 'pw' }).finish())
  const grant = { user: 'root', role: 'root' }
  await auth('UserGrantRole', etcd.AuthUserGrantRoleRequest.encode(grant).finish())
  expect(await auth('AuthEnable', new Uint8Array(0))).toMatchObject({ code: 0 })
  const list = (client: Client, headers = {}) =>
    client.call('/etcdserverpb.Auth/UserList', new Uint8Array(0), headers)
  expect(await list(root)).toMatchObject({ code: 0 })
  expect(await list(ann)).toMatchObject({ code: 9, text: 'etcdserver: user name not found' })
  const forged = new Assertions('guessed'.repeat(8)).token('root')
  for (const name of ['token', 'authorization'])
    expect(await list(ann, { [name]: forged })).toMatchObject({ code: 16 })

  kill(started.child.pid, 'SIGTERM')
  await started.exited
  await waitForUrl(start(args, { direct: true }))
  expect(readFileSync(files[0] ?? '', 'utf8')).toBe(trusted)
})
