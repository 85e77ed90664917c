/**
 * Tracks injected faults in module state. This works because the test Worker only runs in a local
 * workerd, where all members share one isolate.
 */
import type { Alarm, Clock, Ports } from '../ports.ts'

/** The faults of one cluster. */
export interface Faults {
  /** The names of the unreachable members. */
  readonly unreachable: Set<string>
  /** How far the members' clocks are ahead of the system clock, in milliseconds. */
  clockOffsetMs: number
  /** Maps member names to Durable Object names. */
  readonly objects: Map<string, string>
}

const OBJECT_NAME = /^([^./]+)(?:\.(\d+))?\/([^./]+)/
/**
 * Keyed by cluster name. Only the newest generation is kept, because older ones have been deleted.
 */
const clusters = new Map<string, Faults & { readonly generation: number }>()

/** Given a Durable Object name, returns the member's name and its cluster's faults. */
export function lookUpMember(object: string): { readonly faults: Faults; readonly member: string } {
  const [, name = '', digits = '0', member = ''] = OBJECT_NAME.exec(object) ?? []
  const generation = Number(digits)
  const existing = clusters.get(name)
  if (existing !== undefined && existing.generation > generation)
    return { faults: noFaults(), member }
  const faults = existing?.generation === generation ? existing : { ...noFaults(), generation }
  clusters.set(name, faults)
  faults.objects.set(member, object)
  return { faults, member }
}

/** Returns undefined if no member of the cluster has been called yet. */
export function faultsOf(cluster: string): Faults | undefined {
  return clusters.get(cluster)
}

function noFaults(): Faults {
  return { unreachable: new Set(), clockOffsetMs: 0, objects: new Map() }
}

/** Wraps the clock and the alarm to apply the cluster's clock offset. */
export function withClockOffset(ports: Ports, faults: Faults): Ports {
  const clock: Clock = { ...ports.clock, now: () => ports.clock.now() + faults.clockOffsetMs }
  const alarm: Alarm = {
    get: () => {
      const at = ports.alarm.get()
      return at === null ? null : at + faults.clockOffsetMs
    },
    set: (at) => ports.alarm.set(at - faults.clockOffsetMs),
    clear: () => ports.alarm.clear(),
  }
  return { ...ports, clock, alarm }
}

/** Wraps `env` so that requests to unreachable members fail. */
export function withFaults<E extends { readonly MEMBERS: DurableObjectNamespace }>(env: E): E {
  const { MEMBERS } = env
  const get = (
    id: DurableObjectId,
    options?: DurableObjectNamespaceGetDurableObjectOptions,
  ): DurableObjectStub => {
    const stub = MEMBERS.get(id, options)
    const { faults, member } = lookUpMember(id.name ?? '')
    const fetch = async (url: string, init?: RequestInit): Promise<Response> => {
      if (faults.unreachable.has(member)) throw new Error(`${member} is cut off`)
      return stub.fetch(url, init)
    }
    return { fetch } as unknown as DurableObjectStub
  }
  const members = { idFromName: (name: string) => MEMBERS.idFromName(name), get }
  return { ...env, MEMBERS: members as unknown as DurableObjectNamespace }
}
