/** Serves the schemas of prefixes to those who may read their fields. */
import { AuthResult, type Principal } from '../../auth/index.ts'
import { concat, EMPTY } from '../../base/bytes.ts'
import { EtcdError } from '../../errors/index.ts'
import type { Messages } from '../../etcd/codec.ts'
import { MAX_SCHEMA_PREFIX_BYTES } from '../../limits.ts'
import { type Budget, PrefixSchema, SchemaError, STEPS } from '../../schema/index.ts'
import { prefixEnd, startsWith } from '../access/schema-listing.ts'
import type { Engine } from '../engine/engine.ts'

const utf8 = new TextEncoder()

/**
 * Returns the prefixes that start with `prefix` and have a schema, and the schema of `prefix`.
 * `account` pays for it.
 */
export function getSchema(
  { store, schemas }: Engine,
  principal: Principal,
  account: string,
  prefix: Uint8Array,
): Omit<Messages['GetSchemaResponse'], 'header'> {
  const { auth } = store
  const isVisible = (other: Uint8Array): boolean => {
    const first = auth.firstReadable(principal.user, other)
    return first !== null && startsWith(first, other)
  }
  if (prefix.length > MAX_SCHEMA_PREFIX_BYTES || !isVisible(prefix))
    return { prefixes: [], more: false, schema: EMPTY, modRevision: 0n }
  const response = schemas.metered(account, (budget) => {
    const canRead = (key: Uint8Array, rangeEnd = EMPTY): boolean => {
      budget.spend(STEPS.permission + key.length * STEPS.byte)
      return auth.checkRange(principal, key, rangeEnd, 'read') === AuthResult.Ok
    }
    const canReadField = (name: string) => canRead(concat([prefix, utf8.encode(name)]))
    const canReadAll = canRead(prefix.length > 0 ? prefix : Uint8Array.of(0), prefixEnd(prefix))
    const { prefixes, isComplete } = schemas.listing.current
    const below = prefixes.filter((other) => startsWith(other, prefix))
    budget.spend(prefixes.length * prefix.length * STEPS.byte)
    for (const { length } of below) budget.spend(STEPS.permission + length * STEPS.byte)
    const stored = schemas.stored(prefix, budget)
    const schema = stored?.value ?? EMPTY
    return {
      prefixes: below.filter(isVisible),
      more: !isComplete,
      schema: stored === null || canReadAll ? schema : onlyFields(schema, canReadField, budget),
      modRevision: BigInt(stored?.modRevision ?? 0),
    }
  })
  if (response instanceof EtcdError) throw response
  return response
}

/**
 * Returns a schema that declares only some fields. Their defaults may be confidential. The result
 * is empty if the schema is malformed, or too large to filter.
 */
function onlyFields(
  json: Uint8Array,
  isIncluded: (name: string) => boolean,
  budget: Budget,
): Uint8Array {
  try {
    const { fields, others, required } = new PrefixSchema(json, { forExport: true, budget })
    const included = [...fields].filter(([name]) => isIncluded(name))
    // Each field of a union can repeat most of the document, so pay for one at a time.
    for (const field of [...included, others])
      budget.spend(2 * JSON.stringify(field).length * STEPS.serializedByte)
    const schema = {
      type: 'object',
      properties: Object.fromEntries(included),
      required: required.filter(isIncluded),
      additionalProperties: others ?? false,
    }
    return utf8.encode(JSON.stringify(schema))
  } catch (error) {
    if (error instanceof SchemaError) return EMPTY
    throw error
  }
}
