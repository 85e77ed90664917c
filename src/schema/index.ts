/**
 * The schemas of prefixes. Members, the CLI and the dashboard share this code, so that they agree
 * on what is valid. See docs/internals/schemas.md.
 */
export { describeSchema } from './explain.ts'
export { type JSONSchema, SchemaError, type SchemaObject } from './normalize.ts'
export {
  type Budget,
  PrefixSchema,
  SCHEMA_KEY_PREFIX,
  TOO_LARGE,
  type ValueIssue,
} from './prefix-schema.ts'
