/** Code that the CLI and the dashboard share. It is not a public API, and can change. */

export { trimApiKey } from '../base/check.ts'
export {
  choiceOf,
  fallbacksOf,
  isDefinition,
  schemaOf,
  validateField,
} from '../config/definition.ts'
export { Field } from '../config/field.ts'
export * from '../config/transaction.ts'
export { isFieldName } from '../config/values.ts'
export { callWithTTLs } from '../kv/grant.ts'
export { connectPassive, connectSession } from '../passive.ts'
export { fromJSON } from '../transport/json.ts'
export * from './admin.ts'
export * from './format.ts'
export * from './items.ts'
