/**
 * Injected faults. This Worker only runs in a local workerd, where all members share one isolate,
 * so module state is visible to all of them.
 */
import type { Alarm, Clock, Ports } from '../ports.ts'

/** The faults of one cluster. */
export interface Faults {
  /** The names of the unreachable members. */
  readonly lost: Set<string>
  /** How far the members' clocks are ahead of the system clock, in milliseconds. */
  ahead: number
  /** Maps member names to Durable Object names. */
  readonly objects: Map<string, string>
}

const OBJECT = /^([^./]+)(?:\.(\d+))?\/([^./]+)/
/**
 * Keyed by cluster name. Only the newest generation is kept, because older ones have been deleted.
 */
const clusters = new Map<string, Faults & { readonly generation: number }>()

/** Returns the cluster faults and the member name for a Durable Object name. */
export function standingOf(object: string): { readonly faults: Faults; readonly member: string } {
  const [, name = '', digits = '0', member = ''] = OBJECT.exec(object) ?? []
  const generation = Number(digits)
  const known = clusters.get(name)
  if (known !== undefined && known.generation > generation) return { faults: well(), member }
  const faults = known?.generation === generation ? known : { ...well(), generation }
  clusters.set(name, faults)
  faults.objects.set(member, object)
  return { faults, member }
}

/** Returns undefined if no member of the cluster has been called yet. */
export function faultsOf(cluster: string): Faults | undefined {
  return clusters.get(cluster)
}

function well(): Faults {
  return { lost: new Set(), ahead: 0, objects: new Map() }
}

/** Wraps the clock and the alarm to apply the cluster's clock offset. */
export function laterPorts(ports: Ports, faults: Faults): Ports {
  const clock: Clock = { ...ports.clock, now: () => ports.clock.now() + faults.ahead }
  const alarm: Alarm = {
    get: () => {
      const at = ports.alarm.get()
      return at === null ? null : at + faults.ahead
    },
    set: (at) => ports.alarm.set(at - faults.ahead),
    clear: () => ports.alarm.clear(),
  }
  return { ...ports, clock, alarm }
}

/** Wraps `env` so that requests to unreachable members fail. */
export function reaching<E extends { readonly MEMBERS: DurableObjectNamespace }>(env: E): E {
  const { MEMBERS } = env
  const get = (
    id: DurableObjectId,
    options?: DurableObjectNamespaceGetDurableObjectOptions,
  ): DurableObjectStub => {
    const stub = MEMBERS.get(id, options)
    const { faults, member } = standingOf(id.name ?? '')
    const fetch = async (url: string, init?: RequestInit): Promise<Response> => {
      if (faults.lost.has(member)) throw new Error(`${member} is cut off`)
      return stub.fetch(url, init)
    }
    return { fetch } as unknown as DurableObjectStub
  }
  const members = { idFromName: (name: string) => MEMBERS.idFromName(name), get }
  return { ...env, MEMBERS: members as unknown as DurableObjectNamespace }
}
