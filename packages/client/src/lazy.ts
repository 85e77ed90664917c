/**
 * Code that not every app needs, loaded on first use. It is a single chunk, because several small
 * ones would be larger in total.
 */
export { callByBinding, openSession } from './binding-calls.ts'
export { Session } from './session.ts'
export { refreshSnapshot } from './snapshot.ts'
export { stm } from './stm.ts'
