/** The HTTP API as OpenAPI 3.1, made from the tables by which the edge itself serves it. */
import { type Field, Kind, type MessageName, message } from '../../src/proto/json/schema.ts'
import { QUORATE_VERSION } from '../../src/version.ts'
import { WAITED } from '../../src/worker/gateway/blocking.ts'
import { RPCS } from '../../src/worker/service/rpcs.ts'
import { FIELDS, PATHS, TAGS } from './paths.ts'

/** What was really asked and answered, by path; of a stream its first line. */
export type Recorded = Readonly<
  Record<string, { readonly request?: unknown; readonly response: unknown }>
>

interface Call {
  readonly request: MessageName
  readonly response: MessageName
  /** Its answer is a line of JSON for each message. */
  readonly streams?: boolean
}

const STREAMS: Readonly<Record<string, Call>> = {
  '/v3/watch': { request: 'WatchRequest', response: 'WatchResponse', streams: true },
  '/v3/lease/keepalive': {
    request: 'LeaseKeepAliveRequest',
    response: 'LeaseKeepAliveResponse',
    streams: true,
  },
  '/v3/election/observe': { request: 'LeaderRequest', response: 'LeaderResponse', streams: true },
  '/v3/maintenance/snapshot': {
    request: 'SnapshotRequest',
    response: 'SnapshotResponse',
    streams: true,
  },
}
const LOGIN: Call = { request: 'AuthenticateRequest', response: 'AuthenticateResponse' }

/** Every call of etcd's API by path, as the edge serves them. Older names of a path are left out. */
export const CALLS: ReadonlyMap<string, Call> = new Map(
  Object.entries({ ...RPCS, ...WAITED, ...STREAMS, '/v3/auth/authenticate': LOGIN }).filter(
    ([path]) => !path.startsWith('/v3/kv/lease/'),
  ),
)

const ERROR = {
  type: 'object',
  description: 'A refusal, in etcd’s words.',
  required: ['code', 'message'],
  properties: {
    code: { type: 'integer', description: 'gRPC’s code.' },
    message: { type: 'string' },
    details: { type: 'array', items: {} },
    error: { type: 'string', description: 'The same as the message, where etcd repeats it.' },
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
  const only = [...oneofs].map((oneof) =>
    fields.filter((f) => f.oneof === oneof).map((f) => f.name),
  )
  const properties = fields.map((field) => {
    const type = typeOf(field)
    const description = FIELDS[`${name}.${field.name}`] ?? FIELDS[field.name]
    const whole = field.repeated ? { type: 'array', items: type } : type
    return [field.name, description === undefined ? whole : { ...whole, description }] as const
  })
  return {
    type: 'object',
    ...(only.length > 0
      ? { description: only.map((names) => `One of: ${names.join(', ')}.`).join(' ') }
      : {}),
    properties: Object.fromEntries(properties),
  }
}

/** The messages that these lead to, and themselves. */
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

function operation(path: string, { request, response, streams }: Call, recorded: Recorded): object {
  const { tag, summary, description } = PATHS[path] ?? { tag: '', summary: '' }
  const example = recorded[path]
  const answer = streams
    ? { type: 'object', properties: { result: ref(response), error: ref('Error') } }
    : ref(response)
  const content = (schema: object, shown: unknown) => ({
    'application/json': shown === undefined ? { schema } : { schema, example: shown },
  })
  return {
    post: {
      operationId: path.slice('/v3/'.length).replace(/\W+(\w)/g, (_, c: string) => c.toUpperCase()),
      tags: [tag],
      summary,
      ...(description === undefined ? {} : { description }),
      requestBody: { required: true, content: content(ref(request), example?.request) },
      responses: {
        200: {
          description: streams ? 'A line for each message.' : 'Done.',
          content: content(answer, example?.response),
        },
        default: { description: 'Refused.', content: content(ref('Error'), undefined) },
      },
    },
  }
}

/** @throws Error where a call of the edge is not described, or something is that it does not serve */
export function documentOf(recorded: Recorded): object {
  const undescribed = [...CALLS.keys()].filter((path) => PATHS[path] === undefined)
  const unserved = Object.keys(PATHS).filter((path) => !CALLS.has(path))
  if (undescribed.length + unserved.length > 0)
    throw new Error(`paths.ts lacks ${undescribed}; nobody serves ${unserved}`)
  const paths = Object.keys(PATHS).map((path) => [
    path,
    operation(path, CALLS.get(path) as Call, recorded),
  ])
  const messages = reachable(
    [...CALLS.values()].flatMap(({ request, response }) => [request, response]),
  )
  return {
    openapi: '3.1.0',
    info: {
      title: 'Quorate',
      version: QUORATE_VERSION,
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
      description:
        'etcd’s v3 API as JSON. Keys and values are base64, numbers of 64 bits are strings, and a field that has its default (0, false, empty) is not in an answer. Every path also works under /members/{member} and /clusters/{cluster}.',
    },
    servers: [{ url: '/' }],
    tags: Object.entries(TAGS).map(([name, description]) => ({ name, description })),
    security: [{}, { token: [] }],
    paths: Object.fromEntries(paths),
    components: {
      securitySchemes: {
        token: {
          type: 'apiKey',
          in: 'header',
          name: 'Authorization',
          description: 'What /v3/auth/authenticate answered.',
        },
      },
      schemas: {
        Error: ERROR,
        ...Object.fromEntries(messages.map((name) => [name, schemaOf(name)])),
      },
    },
  }
}
