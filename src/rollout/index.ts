export { Tally } from './tally.ts'
export * from './types.ts'
export { DEFAULTS, decide, FIRST_SETTING } from './verdict.ts'
