/**
 * Checks that a cluster's responses match docs/openapi.json, both for the documented examples and
 * for generated requests.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { EXAMPLES } from '../../../scripts/openapi/examples.ts'
import { record } from '../../../scripts/openapi/record.ts'
import { RPCS, type Rpc } from '../../../src/etcd/generated/rpcs.ts'
import { type Field, Kind, type MessageName, message } from '../../../src/proto/json/schema.ts'
import fc from '../../harness/fast-check.ts'
import { root, start, temporaryDir, waitForUrl } from '../../harness/processes.ts'

interface OpenApiDocument {
  readonly components: { readonly schemas: Readonly<Record<string, object>> }
}
const text = readFileSync(join(root, 'docs/openapi.json'), 'utf8')
const document = JSON.parse(text) as OpenApiDocument

/**
 * Validates a value against the named schema, with unknown fields disallowed. Returns the errors,
 * or '' if the value is valid.
 */
let schemaErrors: (name: string, value: unknown) => string

beforeAll(() => {
  const ajv = new Ajv2020({ strict: false, formats: { int64: true, uint64: true } })
  const schemas = Object.entries(document.components.schemas).map(([name, schema]) => [
    name,
    { additionalProperties: false, ...schema },
  ])
  ajv.addSchema({ $id: 'doc', components: { schemas: Object.fromEntries(schemas) } })
  schemaErrors = (name, value) => {
    const validate = ajv.getSchema(`doc#/components/schemas/${name}`)
    if (validate === undefined) throw new Error(`the document has no schema ${name}`)
    return validate(value) ? '' : ajv.errorsText(validate.errors)
  }
})

/** Generates JSON for a message. Most of the values are valid. */
function anyMessage(name: MessageName, depth = 0): fc.Arbitrary<object> {
  const fields = message(name).fields.filter((field) => depth < 2 || field.messageName === null)
  const values = Object.fromEntries(
    fields.map((field) => {
      const value = anyValue(field, depth)
      return [field.name, field.repeated ? fc.array(value, { maxLength: 3 }) : value]
    }),
  )
  return fc.record(values, { requiredKeys: [] })
}

function anyValue({ kind, enumNames, messageName }: Field, depth: number): fc.Arbitrary<unknown> {
  switch (kind) {
    case Kind.message:
      return anyMessage(messageName as MessageName, depth + 1)
    case Kind.bytes:
      return fc.constantFrom('', 'AA==', 'YQ==', 'Yg==', 'no base64')
    case Kind.string:
      return fc.constantFrom('', 'a', 'root', '3.6.0')
    case Kind.bool:
      return fc.boolean()
    case Kind.enum:
      return fc.constantFrom(...enumNames, 'NOTHING')
    default:
      return fc.constantFrom('0', '1', '2', '-1', '9223372036854775807', 'x', 1)
  }
}

const CALLS = new Map<string, Rpc>(Object.values(RPCS).map((rpc) => [rpc.paths[0], rpc]))

/** Calls to skip: they stream, block, or change state that the other calls depend on. */
const SKIPPED = [
  ...[...CALLS].filter(([, rpc]) => rpc.responseStream || rpc.blocking).map(([path]) => path),
  '/v3/auth/enable',
  ...['add', 'remove', 'promote', 'update'].map((verb) => `/v3/cluster/member/${verb}`),
]

async function startCluster(): Promise<string> {
  const dir = temporaryDir(onTestFinished)
  return waitForUrl(start(['--port', '0', '--data-dir', dir, '--no-grpc'], { direct: true }))
}

describe('docs/openapi.json', () => {
  it('is served, and matches the responses to its examples and to random requests', async () => {
    const url = await startCluster()
    expect(await (await fetch(`${url}/openapi.json`)).json()).toEqual(document)
    const recorded = await record(url)
    for (const [path, { response }] of Object.entries(recorded)) {
      const { response: name = '', responseStream } = CALLS.get(path) ?? {}
      const payload = responseStream ? (response as { result: unknown }).result : response
      expect([path, schemaErrors(name, payload)]).toEqual([path, ''])
    }
    expect(Object.keys(recorded)).toEqual(Object.keys(EXAMPLES))

    const calls = [...CALLS].filter(([path]) => !SKIPPED.includes(path))
    const seen = new Set<number>()
    for (const [path, { request, response: name }] of calls) {
      await fc.assert(
        fc.asyncProperty(anyMessage(request), async (body) => {
          const response = await fetch(url + path, { method: 'POST', body: JSON.stringify(body) })
          seen.add(response.status)
          const errors = schemaErrors(response.ok ? name : 'Error', await response.json())
          expect([path, response.status, errors]).toEqual([path, response.status, ''])
        }),
        { numRuns: 10 },
      )
    }
    expect([...seen]).toEqual(expect.arrayContaining([200, 400]))
  })
})
