export { FIRST_SETTING } from './sampling.ts'
export { Tally } from './tally.ts'
export * from './types.ts'
export { DEFAULTS, decide } from './verdict.ts'
