/**
 * The public API of `quorate`: the classes of Quorate's Worker. Unlike the sources, these
 * declarations do not require any particular compiler options. `npm test -- types` checks that they
 * match the sources.
 */
import { DurableObject, WorkerEntrypoint } from 'cloudflare:workers'

/** The Durable Object class of a cluster member, which Quorate's Worker binds as `MEMBERS`. */
export class QuorateMember extends DurableObject {}

/** The entrypoint for service bindings. */
export class QuorateBinding extends WorkerEntrypoint {}
