/** etcd's gRPC methods, and how a session carries them. */
import { type Again, KeepAlivesAgain, ObserveAgain, WatchesAgain } from './again.ts'
import { RPCS, type Rpc, type RpcName } from './generated/rpcs.ts'

/** How a method is carried. */
export interface Way {
  readonly method: number
  /** One answer; a stream of them; or one answer of the session's, given in chunks. */
  readonly answers: 'one' | 'stream' | 'chunks'
  /** The client may send any number of requests. */
  readonly isDuplex?: boolean
  /** It may wait for other callers, as long as its caller does. */
  readonly waits?: boolean
  /** A stream that goes on when the client sends no more requests. */
  readonly endless?: true
  /** It has a session for itself, so that an hour is left for it. */
  readonly alone?: true
  /** A stream that can go on in another session; the others end with theirs. */
  readonly again?: () => Again
}

/** What the port adds to the generated table for streams. */
const STREAMS: Partial<Record<RpcName, Partial<Way>>> = {
  Watch: { endless: true, again: () => new WatchesAgain() },
  LeaseKeepAlive: { again: () => new KeepAlivesAgain() },
  Observe: { again: () => new ObserveAgain() },
  Snapshot: { alone: true },
}

function wayOf(rpc: Rpc): Way {
  return {
    method: rpc.id,
    answers: rpc.responseStream ? 'stream' : 'one',
    isDuplex: rpc.requestStream,
    waits: rpc.blocking || rpc.responseStream,
    ...STREAMS[rpc.name],
  }
}

/** Every RPC by gRPC path. RangeStream exists only in gRPC: it is a Range returned in chunks. */
export const METHODS: ReadonlyMap<string, Way> = new Map([
  ...Object.values(RPCS).map((rpc) => [rpc.grpcPath, wayOf(rpc)] as const),
  ['/etcdserverpb.KV/RangeStream', { method: RPCS.Range.id, answers: 'chunks' }],
])
