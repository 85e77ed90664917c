import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import './proto/test-codec.ts'
import { clientMessages } from './proto/client-messages.ts'
import { codecFiles, header } from './proto/codec.ts'
import { parseProto, rpcsOf } from './proto/parse.ts'
import { clientRpcs, edgeRpcs, messageTable, proxyRpcs } from './proto/tables.ts'

function emit(file: string, content: string): void {
  if (existsSync(file) && readFileSync(file, 'utf8') === content) return
  if (process.argv.includes('--check')) {
    console.error(`${file} is stale: run npm run generate`)
    process.exitCode = 1
  } else writeFileSync(file, content)
}

function emitTable(file: string, source: string, code: string): void {
  emit(file, header(source) + code)
}

function emitCodec(name: string, folder: string, only?: readonly string[]): void {
  for (const [file, content] of codecFiles(name, folder, only)) emit(file, content)
}

const rpcs = rpcsOf(parseProto('services.proto'))
emitTable('src/etcd/generated/rpcs.ts', 'services.proto', edgeRpcs(rpcs))
emitTable('packages/grpc/src/generated/rpcs.ts', 'services.proto', proxyRpcs(rpcs))
emitTable('packages/client/src/generated/rpcs.ts', 'services.proto', clientRpcs(rpcs))

const etcd = parseProto('etcd.proto')
const session = parseProto('session.proto')
const schema = messageTable(parseProto('etcd.proto', 'snapshot.proto'))
emitTable('src/proto/generated/etcd-schema.ts', '{etcd,snapshot}.proto', schema)
emitTable('packages/client/src/generated/messages.ts', 'etcd.proto', clientMessages(etcd))
emitTable('packages/client/src/generated/session.ts', 'session.proto', clientMessages(session))

emitCodec('member', 'src/proto/generated')
emitCodec('storage', 'src/proto/generated')
emitCodec('session', 'packages/grpc/src/generated')
emitCodec('health', 'packages/grpc/src/generated')
emitCodec('etcd', 'packages/grpc/src/generated', [
  'AuthenticateRequest',
  'AuthenticateResponse',
  'AuthStatusResponse',
  'LeaderResponse',
  'LeaseKeepAliveRequest',
  'LeaseKeepAliveResponse',
  'RangeRequest',
  'WatchRequest',
  'WatchResponse',
])
