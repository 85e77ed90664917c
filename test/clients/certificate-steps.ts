/** Steps that test client certificate authentication, against etcd with `--client-cert-auth`. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  basicConstraints,
  type Certificate,
  issue,
  selfSigned,
} from '../../packages/grpc/src/tls/certificates.ts'
import type { Step } from './steps.ts'

/** Writes test certificates to `dir`, and returns the etcd flags that require them. */
export function createCertificates(dir: string): readonly string[] {
  const save = (name: string, { cert, key }: Certificate): void => {
    writeFileSync(join(dir, `${name}.pem`), cert)
    writeFileSync(join(dir, `${name}.key`), key)
  }
  const isAuthority = basicConstraints(true)
  const authority = issue([['commonName', 'tests']], 1, [isAuthority])
  save('authority', authority)
  save('server', selfSigned(1))
  for (const name of ['root', 'ann'])
    save(name, issue([['commonName', name]], 1, [], authority.issuer))
  save('nameless', issue([['organization', 'root']], 1, [], authority.issuer))
  save('untrusted', issue([['commonName', 'root']], 1, []))
  const at = (name: string) => join(dir, name)
  return [
    `--cert-file=${at('server.pem')}`,
    `--key-file=${at('server.key')}`,
    `--trusted-ca-file=${at('authority.pem')}`,
    '--client-cert-auth',
  ]
}

/** Each command, with the name of the certificate that it uses. */
const STEPS: readonly (readonly [by: string | null, command: string])[] = [
  ['root', 'put a b'],
  [null, 'get a --command-timeout 1s'],
  ['untrusted', 'get a --command-timeout 1s'],
  ['root', 'endpoint health'],
  ['root', 'user add root:pw'],
  ['root', 'user grant-role root root'],
  ['root', 'auth enable'],
  ['root', 'user list'],
  ['ann', 'get a'],
  ['ann', 'user list'],
  ['root', 'user add ann:pw'],
  ['root', 'role add reader'],
  ['root', 'role grant-permission reader read a'],
  ['root', 'user grant-role ann reader'],
  ['ann', 'get a'],
  ['ann', 'put a b'],
  ['ann', 'watch b'],
  ['ann', 'user list'],
  ['ann', 'user get ann'],
  ['ann', 'lease list'],
  ['ann', 'snapshot save {dir}/backup.db'],
  ['nameless', 'get a'],
  ['nameless', 'user list'],
  ['nameless', 'member list'],
  ['nameless', 'get a --user ann:pw'],
  ['ann', 'put a c --user root:pw'],
  ['root', 'put a d --user ann:pw'],
  ['root', 'get a --user ann:wrong'],
  ['root', 'get a --auth-jwt-token none'],
  ['root', 'auth disable'],
  ['nameless', 'get a'],
]

export function withCertificates(dir: string): readonly Step[] {
  return STEPS.map(([by, command]) => {
    const certFlags =
      by === null ? [] : ['--cert', join(dir, `${by}.pem`), '--key', join(dir, `${by}.key`)]
    return { run: [...command.split(' '), '--cacert', join(dir, 'server.pem'), ...certFlags] }
  })
}
