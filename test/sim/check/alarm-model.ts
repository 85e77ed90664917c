/** A model of the active alarms and the requests that they block, as in etcd's appliers. */
import { Errors } from '../../../src/errors/index.ts'
import { AlarmAction, AlarmType } from '../../../src/etcd/maintenance.ts'
import { etcd } from '../../proto/generated/etcd.js'
import type { ModelOp, TxnStep } from '../model.ts'
import type { AuthChange } from './auth-model.ts'

export class AlarmModel {
  private readonly raised = new Map<string, number>()

  apply(body: Uint8Array): void {
    const { action, memberID, alarm } = etcd.AlarmRequest.decode(body)
    const key = `${memberID} ${alarm}`
    if (action === AlarmAction.Activate) this.raised.set(key, alarm ?? 0)
    else if (action === AlarmAction.Deactivate) this.raised.delete(key)
  }

  /** Returns the error message if an alarm blocks the request, or null. */
  errorFor(request: ModelOp | AuthChange): string | null {
    if (this.raised.size === 0 || request.kind === 'auth') return null
    const alarms = [...this.raised.values()]
    if (alarms.includes(AlarmType.Corrupt)) return Errors.corrupt().message
    return alarms.includes(AlarmType.NoSpace) && mayGrow(request) ? Errors.noSpace().message : null
  }
}

/** Reports whether the request can grow the database. */
function mayGrow(request: ModelOp | TxnStep): boolean {
  if (request.kind !== 'txn')
    return ['put', 'increment', 'grant', 'rollback'].includes(request.kind)
  return [...request.success, ...request.failure].some(mayGrow)
}
