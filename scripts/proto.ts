/**
 * Generates all code that is derived from src/proto/*.proto: `npm run proto`. With `--check` it
 * writes nothing and fails if a generated file is stale.
 */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { clientMessages } from './proto/client-messages.ts'
import { parseProto, rpcsOf } from './proto/parse.ts'
import { clientRpcs, edgeRpcs, jsonSchema, portRpcs } from './proto/tables.ts'

const SOURCE = 'src/proto'

function emit(file: string, content: string): void {
  if (existsSync(file) && readFileSync(file, 'utf8') === content) return
  if (process.argv.includes('--check')) {
    console.error(`${file} is stale: run npm run proto`)
    process.exitCode = 1
  } else writeFileSync(file, content)
}

function emitTable(file: string, source: string, code: string): void {
  emit(file, `// Generated from ${SOURCE}/${source} by \`npm run proto\`. Do not edit.\n${code}`)
}

/** Emits protobufjs's encoders and decoders for `name`.proto into `folder`. */
function emitCodec(name: string, folder: string): void {
  const scratch = mkdtempSync(join(tmpdir(), 'proto-'))
  // A package has its own dependency on protobufjs.
  const dependency = folder.startsWith('packages/')
    ? 'protobufjs/minimal.js'
    : relative(folder, join(SOURCE, 'protobuf.ts'))
  const omitted = ['create', 'verify', 'convert', 'delimited', 'typeurl', 'service']
  execFileSync('node_modules/.bin/pbjs', [
    ...['-t', 'static-module', '-w', 'esm', '--es6', '--dependency', dependency, '-r', name],
    ...omitted.map((feature) => `--no-${feature}`),
    ...['-p', SOURCE, '-d', '-o', join(scratch, `${name}.js`), join(SOURCE, `${name}.proto`)],
  ])
  for (const file of [`${name}.js`, `${name}.d.ts`])
    emit(join(folder, file), readFileSync(join(scratch, file), 'utf8'))
  rmSync(scratch, { recursive: true })
}

const rpcs = rpcsOf(parseProto('services.proto'))
emitTable('src/etcd/generated/rpcs.ts', 'services.proto', edgeRpcs(rpcs))
emitTable('packages/grpc/src/generated/rpcs.ts', 'services.proto', portRpcs(rpcs))
emitTable('packages/client/src/generated/rpcs.ts', 'services.proto', clientRpcs(rpcs))

const etcd = parseProto('etcd.proto')
const session = parseProto('session.proto')
emitTable('src/proto/generated/etcd-schema.ts', 'etcd.proto', jsonSchema(etcd))
emitTable('packages/client/src/generated/messages.ts', 'etcd.proto', clientMessages(etcd))
emitTable('packages/client/src/generated/session.ts', 'session.proto', clientMessages(session))

emitCodec('member', 'src/proto/generated')
emitCodec('storage', 'src/proto/generated')
emitCodec('session', 'packages/grpc/src/generated')
// src/etcd decodes etcd's messages by hand. The tests compare it with this codec.
emitCodec('etcd', 'test/proto/generated')
