/**
 * Converts between etcd's wire messages and the store's types. Decodes requests, re-encodes them
 * for the log, and encodes responses.
 */
export * from './requests.ts'
export * from './requests-write.ts'
export * from './responses.ts'
