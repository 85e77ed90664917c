/**
 * The simulator's interface to the edge. The edge is type-checked for Workers rather than Node, so
 * it is loaded with an untyped dynamic import.
 */
import type { quorate } from '../../src/proto/generated/member.js'
import type { ICall, ICallResponse } from '../harness/sim-member.ts'

export type CallMember = (call: ICall) => Promise<ICallResponse>

export interface Edge {
  /** Builds a snapshot file. Rejects if the member cannot complete it. */
  snapshot(member: CallMember): Promise<Uint8Array>
  /**
   * Uploads a snapshot to an initial member and creates the cluster. Returns the HTTP result.
   * Rejects if `initialMember` or `create` rejects.
   */
  restore(
    file: Uint8Array,
    initialMember: CallMember,
    create: (restored: quorate.member.IRestored) => Promise<ICallResponse>,
    now: () => number,
  ): Promise<{ readonly code: number; readonly ok: boolean; readonly text: string }>
}

const EDGE: string = './edge.ts'

export async function loadEdge(): Promise<Edge> {
  return ((await import(EDGE)) as { readonly edge: Edge }).edge
}
