/** Reads the .proto files for the generators. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import protobuf from 'protobufjs'
import type { MessageName } from '../../src/proto/json/schema.ts'

/** An RPC of services.proto. `RpcOptions` in that file describes the options. */
export interface RpcDefinition {
  readonly name: string
  readonly service: string
  readonly comment: string
  readonly id: number
  readonly grpcPath: string
  readonly paths: readonly [string, ...string[]]
  readonly request: MessageName
  readonly response: MessageName
  readonly requestStream: boolean
  readonly responseStream: boolean
  readonly member: string | null
  readonly write: boolean
  readonly blocking: boolean
  readonly pages: string | null
}

/** Parses files in src/proto and returns their protobuf package. Imports are not followed. */
export function parseProto(...files: string[]): protobuf.Namespace {
  const root = new protobuf.Root()
  const [name] = files.map((file) => {
    const source = readFileSync(join(import.meta.dirname, '../../src/proto', file), 'utf8')
    return protobuf.parse(source, root, { keepCase: true, alternateCommentMode: true }).package
  })
  return root.lookup(name ?? '') as protobuf.Namespace
}

export function typesOf(space: protobuf.Namespace): protobuf.Type[] {
  return space.nestedArray.filter((nested) => nested instanceof protobuf.Type)
}

/** Returns the enums of a package, including those nested in its messages. */
export function enumsOf(space: protobuf.Namespace): protobuf.Enum[] {
  return [space, ...typesOf(space)].flatMap((parent) =>
    parent.nestedArray.filter((nested) => nested instanceof protobuf.Enum),
  )
}

/** Returns the RPCs in source order. Throws if an option is unknown, missing or not unique. */
export function rpcsOf(space: protobuf.Namespace): RpcDefinition[] {
  const services = space.nestedArray.filter((nested) => nested instanceof protobuf.Service)
  const rpcs = services.flatMap((service) => service.methodsArray.map((m) => rpcOf(service, m)))
  const seen = new Set<string | number>()
  for (const { name, id, paths } of rpcs)
    for (const key of [name, id, ...paths]) {
      if (seen.has(key)) throw new Error(`${name}: another RPC already uses ${key}`)
      seen.add(key)
    }
  return rpcs
}

function rpcOf(service: protobuf.Service, method: protobuf.Method): RpcDefinition {
  const { name } = method
  const options = method.parsedOptions?.[0]?.['(rpc)'] ?? {}
  const { id, path, alias, member, write, blocking, pages, ...others } = options
  const [unknown] = Object.keys(others)
  if (unknown !== undefined) throw new Error(`${name}: unknown option ${unknown}`)
  if (!id || !path) throw new Error(`${name}: the options id and path are required`)
  return {
    name,
    service: service.name,
    comment: method.comment ?? '',
    id,
    grpcPath: `/${service.getOption('(grpc_package)')}.${service.name}/${name}`,
    paths: alias === undefined ? [path] : [path, alias],
    request: method.requestType as MessageName,
    response: method.responseType as MessageName,
    requestStream: method.requestStream ?? false,
    responseStream: method.responseStream ?? false,
    member: member ?? null,
    write: write ?? false,
    blocking: blocking ?? false,
    pages: pages ?? null,
  }
}
