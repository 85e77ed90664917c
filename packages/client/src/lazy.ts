/**
 * Code that only some apps need, loaded on first use. It is bundled as a single chunk because
 * several small chunks would be larger in total.
 */
export { callByBinding, openSession } from './binding-calls.ts'
export { ConfigReader } from './config-reader.ts'
export { rollbackConfig, setConfig } from './config-writer.ts'
export { putWithTTL } from './grant.ts'
export { history, rollback } from './history.ts'
export { observeLeader, readLeader } from './leader.ts'
export { grantLease } from './lease.ts'
export { acquire } from './lock.ts'
export { Mirror } from './mirror.ts'
export { Refresher } from './refresher.ts'
export { Session } from './session.ts'
export { settle, settleWrite } from './settle.ts'
export { stm } from './stm.ts'
export { openStream } from './streams.ts'
