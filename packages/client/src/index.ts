// Provides the types for `await using` to projects that compile against an older `lib`.
/// <reference lib="esnext.disposable" preserve="true" />
/** A client for Quorate and etcd. See docs/reference/client.md. */

export { type Code, type ErrorOutcome, QuorateError, SettleError } from './base/errors.ts'
export type { Bytes, Range } from './base/keys.ts'
export type { BytesJSON } from './base/stringify.ts'
export type { PrefixCache } from './cache/cached.ts'
export type { Mirror, MirrorOptions } from './cache/mirror.ts'
export type { SettleMember, SettleOptions, SettleProgress, SettleResult } from './cache/settle.ts'
export type { CachedOptions, CacheSnapshot } from './cache/snapshot.ts'
export type {
  Client,
  WriteOptions,
} from './client.ts'
export type { Config, ConfigOptions } from './config/config.ts'
export { defineConfig } from './config/definition.ts'
export {
  type ConfigDefinition,
  ConfigError,
  type ConfigFailure,
  type ConfigField,
  type ConfigIssue,
  type ConfigPatch,
  type ConfigRollbackResult,
  type ConfigSchema,
  type ConfigSetOptions,
  type ConfigSnapshot,
  type ConfigValue,
  type Frozen,
  RESET,
} from './config/types.ts'
export { type BindingOptions, type ConnectOptions, connect } from './connect.ts'
export type { Election } from './coordination/election.ts'
export type { Lease } from './coordination/lease.ts'
export type { LockHandle, LockOptions } from './coordination/lock.ts'
export type { Entry, EntryJSON, GetQuery } from './kv/entry.ts'
export type {
  HistoryOptions,
  HistoryPage,
  HistoryRevision,
  RollbackOptions,
  RollbackResult,
} from './kv/history.ts'
export type { KeyIterator, ListOptions } from './kv/list.ts'
export type {
  CompareOperator,
  CompareTarget,
  Condition,
  DeleteOptions,
  DeleteResult,
  Entries,
  GetAllOptions,
  GetOptions,
  IncrementOptions,
  LeaseLike,
  Operation,
  PutOptions,
  PutResult,
  WriteResult,
} from './kv/operations.ts'
export * as op from './kv/operations.ts'
export type { TransactionContext } from './kv/stm.ts'
export type { CommitOptions, Transaction, TransactionResult } from './kv/transaction.ts'
export type { Change, ChangeBatch, Watcher, WatchOptions } from './kv/watch.ts'
export type { CallOptions, Credentials, ReadOptions } from './transport/caller.ts'
export type { Binding } from './transport/transport.ts'
