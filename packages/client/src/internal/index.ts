/** Code that the CLI and the dashboard share. It is not a public API, and can change. */
export { isFieldName } from '../config-values.ts'
export { putWithTTL } from '../grant.ts'
export * from './admin.ts'
export * from './format.ts'
export * from './import.ts'
export * from './items.ts'
