/** Generates the OpenAPI 3.1 document for the HTTP API from the .proto files. */
import { type Field, Kind, type MessageName, message } from '../../src/proto/json/schema.ts'
import { QUORATE_VERSION } from '../../src/version.ts'
import { parseProto, type RpcDefinition, rpcsOf } from '../proto/parse.ts'
import { FIELDS, SERVICE_TAGS, TAGS } from './texts.ts'

/**
 * Requests and responses recorded from a real cluster, keyed by path. For a streaming response,
 * only one line is recorded.
 */
export type Recorded = Readonly<
  Record<string, { readonly request?: unknown; readonly response: unknown }>
>

const ERROR = {
  type: 'object',
  description: 'An error, in etcd’s format.',
  required: ['code', 'message'],
  properties: {
    code: { type: 'integer', description: 'The gRPC status code.' },
    message: { type: 'string' },
    details: { type: 'array', items: {} },
    error: { type: 'string', description: 'A copy of `message`, for older etcd clients.' },
  },
}

const ref = (name: string) => ({ $ref: `#/components/schemas/${name}` })

function typeOf({ kind, enumNames, messageName }: Field): object {
  switch (kind) {
    case Kind.bytes:
      return { type: 'string', contentEncoding: 'base64' }
    case Kind.string:
      return { type: 'string' }
    case Kind.bool:
      return { type: 'boolean' }
    case Kind.int64:
    case Kind.uint64:
      return {
        type: 'string',
        format: kind === Kind.int64 ? 'int64' : 'uint64',
        pattern: '^-?\\d+$',
      }
    case Kind.uint32:
      return { type: 'integer', minimum: 0 }
    case Kind.enum:
      return { type: 'string', enum: enumNames }
    default:
      return ref(messageName as string)
  }
}

function schemaOf(name: MessageName): object {
  const { fields } = message(name)
  const oneofs = new Set(fields.map((field) => field.oneof).filter((oneof) => oneof !== null))
  const exclusiveFields = [...oneofs]
    .map((oneof) => fields.filter((f) => f.oneof === oneof).map((f) => f.name))
    .filter((names) => names.length > 1)
  const properties = fields.map((field) => {
    const type = typeOf(field)
    const description = FIELDS[`${name}.${field.name}`] ?? FIELDS[field.name]
    const schema = field.repeated ? { type: 'array', items: type } : type
    return [field.name, description === undefined ? schema : { ...schema, description }] as const
  })
  return {
    type: 'object',
    ...(exclusiveFields.length > 0
      ? {
          description: exclusiveFields
            .map((names) => `Only one of these fields can be set: ${names.join(', ')}.`)
            .join(' '),
        }
      : {}),
    properties: Object.fromEntries(properties),
  }
}

/** Returns the given messages and all messages that they refer to, directly or indirectly. */
function reachable(names: readonly MessageName[]): MessageName[] {
  const found = new Set<MessageName>()
  const add = (name: MessageName): void => {
    if (found.has(name)) return
    found.add(name)
    for (const { messageName } of message(name).fields) if (messageName !== null) add(messageName)
  }
  names.forEach(add)
  return [...found].sort()
}

function operation(rpc: RpcDefinition, recorded: Recorded): object {
  const { request, response, responseStream: streams, service, comment } = rpc
  const [path] = rpc.paths
  const [summary, ...description] = comment.split('\n')
  const example = recorded[path]
  const responseSchema = streams
    ? { type: 'object', properties: { result: ref(response), error: ref('Error') } }
    : ref(response)
  const content = (schema: object, example: unknown) => ({
    'application/json': example === undefined ? { schema } : { schema, example },
  })
  return {
    post: {
      operationId: path.slice('/v3/'.length).replace(/\W+(\w)/g, (_, c: string) => c.toUpperCase()),
      tags: [SERVICE_TAGS[service] ?? service],
      summary,
      ...(description.length === 0 ? {} : { description: description.join(' ') }),
      requestBody: { required: true, content: content(ref(request), example?.request) },
      responses: {
        200: {
          description: streams ? 'A stream of JSON messages, one per line.' : 'Success.',
          content: content(responseSchema, example?.response),
        },
        default: { description: 'The request failed.', content: content(ref('Error'), undefined) },
      },
    },
  }
}

/** `POST /members/{member}/restart`, which is part of the admin API and has no RPC. */
const RESTART = {
  post: {
    operationId: 'memberRestart',
    tags: ['Maintenance'],
    summary: 'Restart a member',
    description:
      "Discards one member's memory and connections, as an eviction or a deploy does, and responds when the member is running again. Its stored data is kept. Requires the deployment's root password. If the deployment has none, requires the root user of the default cluster.",
    security: [{ rootPassword: [] }, { token: [] }],
    parameters: [
      { name: 'member', in: 'path', required: true, schema: { type: 'string', default: 'm1' } },
    ],
    requestBody: { content: { 'application/json': { schema: { type: 'object' } } } },
    responses: {
      200: {
        description: 'The member has restarted.',
        content: { 'application/json': { schema: ref('RestartResponse') } },
      },
      default: {
        description: 'The request failed.',
        content: { 'application/json': { schema: ref('Error') } },
      },
    },
  },
}

const RESTART_RESPONSE = {
  type: 'object',
  properties: { cluster: { type: 'string' }, member: { type: 'string' } },
}

export function buildDocument(recorded: Recorded): object {
  const rpcs = rpcsOf(parseProto('services.proto'))
  const paths = rpcs.map((rpc) => [rpc.paths[0], operation(rpc, recorded)])
  const messages = reachable(rpcs.flatMap(({ request, response }) => [request, response]))
  return {
    openapi: '3.1.0',
    info: {
      title: 'Quorate',
      version: QUORATE_VERSION,
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
      description:
        'The etcd v3 API over HTTP and JSON. Keys and values are base64-encoded, and 64-bit integers are strings. Responses omit fields that have their default value (0, false or empty). To address a specific member or cluster, prefix any path with /members/{member} or /clusters/{cluster}.',
    },
    servers: [{ url: '/' }],
    tags: Object.entries(TAGS).map(([name, description]) => ({ name, description })),
    security: [{}, { token: [] }],
    paths: { ...Object.fromEntries(paths), '/members/{member}/restart': RESTART },
    components: {
      securitySchemes: {
        token: {
          type: 'apiKey',
          in: 'header',
          name: 'Authorization',
          description: 'An API key, or the token returned by /v3/auth/authenticate.',
        },
        rootPassword: {
          type: 'http',
          scheme: 'basic',
          description: 'The user root with the value of QUORATE_ROOT_PASSWORD.',
        },
      },
      schemas: {
        Error: ERROR,
        RestartResponse: RESTART_RESPONSE,
        ...Object.fromEntries(messages.map((name) => [name, schemaOf(name)])),
      },
    },
  }
}
