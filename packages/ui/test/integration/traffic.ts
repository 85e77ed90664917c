/** Sends the reports of an app that takes part in a rollout, with exact figures. */
import { bytes } from '../../../../test/harness/encoding.ts'
import { waitFor } from '../../../../test/harness/processes.ts'
import type { Client } from '../../../client/src/index.ts'
import * as rpc from '../../../client/src/rpc.ts'

export interface Traffic {
  readonly trial: boolean
  /** Each sends one request. */
  readonly users: number
  readonly outcome?: rpc.ReportRolloutRequest['outcome']
  readonly ms?: number
}

let lastUser = 0

async function readTrial(q: Client, prefix: string) {
  const key = bytes(prefix)
  const range = { key, range_end: rpc.endOfPrefix(key), quorate_cache: {} }
  return (await q.call(rpc.Range, range)).quorate_cache?.trial
}

export async function report(q: Client, prefix: string, traffic: Traffic): Promise<void> {
  const { trial, users, outcome = 'OK', ms = 50 } = traffic
  const { id, step, changes = [] } = (await readTrial(q, prefix)) ?? {}
  const end = { outcome, duration_ms: ms, fields_read: 2 ** changes.length - 1 }
  for (let i = 0; i < users; i++) {
    const request = { prefix: bytes(prefix), id, step, trial, user: ++lastUser }
    await q.call(rpc.ReportRollout, { ...request, outcome: 'STARTED' })
    await q.call(rpc.ReportRollout, { ...request, ...end })
  }
}

/** Reports traffic until the rollout has measured it, and has begun its first stage. */
export async function reachStage(q: Client, prefix: string, percent: number): Promise<void> {
  const isReached = async () => {
    if ((await readTrial(q, prefix))?.percent === percent) return true
    await report(q, prefix, { trial: false, users: 1 })
    return false
  }
  if (!(await waitFor(isReached, 120_000))) throw new Error(`no stage of ${percent}% has begun`)
}
