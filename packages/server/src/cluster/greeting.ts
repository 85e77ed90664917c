/** What `npm start` says when the cluster serves. */

import { join } from 'node:path'
import { QUORATE_VERSION } from '../../../../src/version.ts'
import { TLS_DIR } from '../runtime/data-dir.ts'
import type { DataDir } from './data.ts'
import type { Options } from './options.ts'
import { type Ports, urlAt } from './ports.ts'

/** `place`: the data directory, as it is called from where we are. */
export function greeting(
  data: DataDir,
  ports: Ports,
  pids: ReadonlyMap<string, number>,
  place: string,
  { rtt, tls, isClosed }: Pick<Options, 'rtt' | 'tls'> & { readonly isClosed: boolean },
): string {
  const url = urlAt(ports, ports.common)
  const rows = data.founders.map(({ name, region }) => {
    const port = ports.members.find((member) => member.name === name)?.port
    const url = urlAt(ports, port)
    const pid = data.separate ? `${url.padEnd(26)}${pids.get(name)}` : url
    return `  ${name.padEnd(8)}${region.padEnd(10)}${pid}`
  })
  const spare = ports.members.slice(data.founders.length).map((member) => member.port)
  const far =
    rtt === undefined ? '' : `\n  rtt     ${rtt}: messages take as long as over that distance`
  const trust = tls === undefined ? '' : trustIn(tls, place)
  return `
Quorate ${QUORATE_VERSION} serves etcd's v3 API on ${url}

  member  region    address${data.separate ? '                   process' : ''}
${rows.join('\n')}

  data    ${place}${spare.length > 0 ? `\n  spare   ports ${spare[0]} to ${spare.at(-1)}, for members added later` : ''}${far}

${isClosed ? ownerCalls(url, trust) : firstCalls(url, trust)}

Ctrl-C stops it; the data stays.
`
}

function firstCalls(url: string, trust: string): string {
  const { key, value } = { key: btoa('hello'), value: btoa('world') }
  const grpc = url.startsWith('http:')
    ? ''
    : `\n\n  etcdctl --endpoints ${url}${trust} get --prefix ''`
  return `Put a key and read it (keys and values are base64: hello is ${key}, world is ${value}):

  curl${trust} ${url}/v3/kv/put -d '{"key":"${key}","value":"${value}"}'
  curl${trust} ${url}/v3/kv/range -d '{"key":"${key}"}'${grpc}`
}

/** Where a password is set, no call makes the cluster by itself. */
function ownerCalls(url: string, trust: string): string {
  const quorate = `npx quorate --endpoints ${url}${trust} --user root`
  return `Make the cluster, once, and put a key (you are asked for QUORATE_ROOT_PASSWORD):

  ${quorate} clusters create default
  ${quorate} put hello world`
}

/** What curl and etcdctl are told, both in the same words. */
function trustIn(
  { pair, trustedCa, clientCertAuth }: NonNullable<Options['tls']>,
  place: string,
): string {
  // Of a certificate that was given, whoever gave it knows the authority.
  const server = pair === null ? ` --cacert ${join(place, TLS_DIR, 'cert.pem')}` : ''
  const isAsked = trustedCa !== undefined || clientCertAuth
  return isAsked ? `${server} --cert you.pem --key you.key` : server
}
