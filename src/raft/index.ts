/** The public API of the Raft core. */
export {
  type ConfChange,
  ConfChangeType,
  decodeConfChange,
  encodeConfChange,
  singleChange,
} from './confchange.ts'
export { Raft } from './raft.ts'
export * from './types.ts'
