/** Inspects and retires the objects of one generation of the default cluster. */
import { type ClusterList, type ClusterRecord, NO_CLUSTERS } from '../../cluster/list.ts'
import { listFromWire } from '../../cluster/list-wire.ts'
import { DEFAULT_CLUSTER, objectName, objectPrefix } from '../../cluster/names.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { MAX_CLUSTERS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber, toU64 } from '../../proto/int64.ts'
import { clusterId } from '../../types.ts'
import { OLDEST_FORMAT } from '../../version.ts'
import type { RequestScope } from '../context/context.ts'
import { Method } from '../context/contract.ts'
import { bodyOrThrow, edgeCall } from '../service/members.ts'

const { Remains, ReplaceStep } = quorate.member
type Remains = quorate.member.Remains
type Step = quorate.member.IReplaceStep

/** An object of a generation. `name` is the part of the object's name after the slash. */
export interface GenerationObject {
  readonly name: string
  readonly region: string
}

/** Sends a step to one object of the generation `record`. Throws an EtcdError if it fails. */
export async function sendStep<E>(
  context: RequestScope<E>,
  record: ClusterRecord,
  { name, region }: GenerationObject,
  step: Step,
): Promise<Remains> {
  const initialMembers = [{ name, region, clientUrl: '' }]
  const call = edgeCall(Method.REPLACE, ReplaceStep.encode(step).finish())
  const response = await context.ports
    .initialMember({ ...record, initialMembers }, context)
    .call(call)
  return Remains.decode(bodyOrThrow(response))
}

/** Sends a step to several objects. The response of an unreachable object is null. */
export function sendToAll<E>(
  context: RequestScope<E>,
  record: ClusterRecord,
  objects: readonly GenerationObject[],
  step: Step,
): Promise<(Remains | null)[]> {
  const send = (object: GenerationObject) =>
    sendStep(context, record, object, step).catch((e: unknown) => {
      if (e instanceof EtcdError && e.code !== Code.FailedPrecondition) return null
      throw e
    })
  return Promise.all(objects.map(send))
}

function objectOf({ object, region }: quorate.member.IMember): GenerationObject {
  return { name: object?.slice(object.indexOf('/') + 1) ?? '', region: region ?? '' }
}

/** The responses of all objects of a generation to one step. */
export class Survey {
  readonly #record: ClusterRecord
  readonly #responses: ReadonlyMap<string, Remains | null>
  /** Every object that was contacted. */
  readonly objects: readonly GenerationObject[]
  /** The newest membership that any object reported. Empty if none has any data. */
  readonly #members: readonly quorate.member.IMember[]

  /** Sends `step` to the objects in `known`, and to every member that a response names. */
  static async take<E>(
    context: RequestScope<E>,
    record: ClusterRecord,
    step: Step,
    known: readonly GenerationObject[] = record.initialMembers,
  ): Promise<Survey> {
    const objects = new Map(known.map((object) => [object.name, object]))
    const responses = new Map<string, Remains | null>()
    while (responses.size < objects.size) {
      const next = [...objects.values()].filter(({ name }) => !responses.has(name))
      const results = await sendToAll(context, record, next, step)
      for (const [i, { name }] of next.entries()) {
        const remains = results[i] ?? null
        responses.set(name, remains)
        const named = [...(remains?.addresses?.members ?? []), ...(remains?.formerMembers ?? [])]
        for (const object of named.map(objectOf)) objects.set(object.name, object)
      }
    }
    return new Survey(record, [...objects.values()], responses)
  }

  private constructor(
    record: ClusterRecord,
    objects: readonly GenerationObject[],
    responses: ReadonlyMap<string, Remains | null>,
  ) {
    this.#record = record
    this.objects = objects
    this.#responses = responses
    const [newest] = [...responses.values()]
      .flatMap((remains) => remains?.addresses ?? [])
      .sort((a, b) => toNumber(b.version) - toNumber(a.version))
    this.#members = newest?.members ?? []
  }

  get generation(): number {
    return this.#record.generation
  }

  /** The names of the objects that did not respond. */
  get unreachable(): readonly string[] {
    return [...this.#responses].filter(([, remains]) => remains === null).map(([name]) => name)
  }

  /** The names of the current members that responded, but no longer have their data. */
  get lost(): readonly string[] {
    const names = this.#members.map((member) => objectOf(member).name).sort()
    return names.filter((name) => this.#responses.get(name)?.format === 0)
  }

  /** Whether every object responded, and none of them has ever been a member or has any data. */
  get isEmpty(): boolean {
    return this.#members.length === 0 && this.unreachable.length === 0
  }

  /** The responses of the current members that still had their data. */
  get #current(): readonly Remains[] {
    return this.#members
      .flatMap((member) => this.#responses.get(objectOf(member).name) ?? [])
      .filter(({ format }) => format > 0)
  }

  /** The cluster's format, or the oldest format if no member knows it. */
  get format(): number {
    return Math.max(OLDEST_FORMAT, ...this.#current.map(({ format }) => format))
  }

  /** The longest cache lifetime that a member reports, or null if none was set. */
  get cacheLifetimeMs(): number | null {
    const lifetimes = this.#current.flatMap(({ cacheLifetimeMs }) => cacheLifetimeMs ?? [])
    return lifetimes.length > 0 ? Math.max(...lifetimes) : null
  }

  /** The cluster's original ID, in its wire format. */
  get origin(): Remains['origin'] {
    return [...this.#responses.values()].find((remains) => remains?.addresses)?.origin ?? 0
  }

  /** Whether all members that responded are sure that auth is disabled. */
  get isAuthDisabled(): boolean {
    const states = this.#current.filter(({ clusters }) => clusters)
    return states.length > 0 && states.every(({ authDisabled }) => authDisabled)
  }

  /** Throws an EtcdError unless a majority of the voters responded. */
  requireMajority(): void {
    const voters = this.#members.filter(({ learner, joining }) => !learner && !joining)
    const missing = voters.map(objectOf).filter(({ name }) => !this.#responses.get(name))
    if (missing.length > 0 && missing.length * 2 >= voters.length)
      throw Errors.replaceUnsafe(
        `its members ${missing.map(({ name }) => name).join(', ')} are unreachable and could keep accepting writes. Retry, or use force if they are permanently lost`,
      )
  }

  /** The newest list of clusters that a member has, or null if none has a list. */
  get storedList(): ClusterList | null {
    const [newest] = this.#current
      .flatMap(({ clusters }) => clusters ?? [])
      // Later generations inherit a list with a counter above 0. Other lists predate that step.
      .filter(({ lastGeneration }) => this.generation === 0 || toNumber(lastGeneration) > 0)
      .sort((a, b) => toNumber(b.changes) - toNumber(a.changes))
    return newest === undefined ? null : listFromWire(newest)
  }

  /**
   * Returns the list of clusters for the next generation. Unreachable objects are listed as a
   * deleted cluster, so that the new leader keeps trying to retire them.
   */
  inheritedList(force: boolean): ClusterList {
    const { unreachable, storedList } = this
    if (storedList === null && unreachable.length > 0)
      throw Errors.replaceUnsafe(
        `no reachable member has the list of clusters. Retry when one of ${unreachable.join(', ')} is reachable`,
      )
    if (storedList === null && !force)
      throw Errors.replaceUnsafe(
        'no member has a readable list of clusters. Use force to start with an empty list, which abandons all named clusters',
      )
    // Object names must never be reused. Without a list, the clock is ahead of any counter.
    const list = storedList ?? { ...NO_CLUSTERS, lastGeneration: Date.now() }
    const isComplete = unreachable.length === 0 && this.lost.length === 0
    // A member that is missing may have assigned generations that the others have not applied.
    const lastGeneration = list.lastGeneration + (isComplete ? 1 : MAX_CLUSTERS)
    if (unreachable.length === 0) return { ...list, lastGeneration }
    const prefix = objectPrefix(DEFAULT_CLUSTER, this.generation)
    const retired = {
      name: DEFAULT_CLUSTER,
      // The list uses the generation as a key, so it must not collide with a named cluster's.
      generation: lastGeneration,
      id: clusterId(toU64(this.origin)),
      objects: this.objects.map(({ name }) => ({
        object: objectName(prefix, this.#record.jurisdiction, name),
        wiped: !unreachable.includes(name),
      })),
      attempts: 0,
      next: 0,
    }
    return { ...list, lastGeneration, deleted: [...list.deleted, retired] }
  }
}
