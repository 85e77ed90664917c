/** The parts of the Kubernetes API that the steps use. */
import { createInterface } from 'node:readline'
import type { HttpsClient } from './https.ts'
import { until } from './until.ts'

/** Asks the API server to leave out everything except the metadata of an object. */
const METADATA_ONLY = 'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1'

export interface KubeObject {
  readonly metadata: { readonly name: string; readonly resourceVersion: string }
  readonly data?: Readonly<Record<string, string>>
  readonly spec?: Readonly<Record<string, unknown>>
}

export interface KubeList {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string }
  readonly items: readonly KubeObject[]
}

/** Returns the store's revision of an object or a list. */
export const revisionOf = ({ metadata }: KubeObject | KubeList) => Number(metadata.resourceVersion)

export const namesOf = (objects: readonly KubeObject[]) =>
  objects.map(({ metadata }) => metadata.name).sort()

/**
 * The objects of one resource that have a given label. The label hides the objects of other steps
 * and of Kubernetes itself.
 */
export class Collection {
  readonly path: string
  readonly #api: HttpsClient
  readonly #label: string
  readonly #template: object

  /** `template` holds the fields that every new object needs. */
  constructor(api: HttpsClient, path: string, label: string, template: object = {}) {
    this.#api = api
    this.path = path
    this.#label = label
    this.#template = template
  }

  /** Returns a new object of this collection, without storing it. */
  build(name: string, fields: object = {}): object {
    return { ...this.#template, ...fields, metadata: { name, labels: { step: this.#label } } }
  }

  /** Creates an object, and returns only its metadata. */
  async create(name: string, fields: object = {}): Promise<KubeObject> {
    const body = this.build(name, fields)
    return JSON.parse(await this.#api.text('POST', this.path, { body, accept: METADATA_ONLY }))
  }

  async get(name: string): Promise<KubeObject> {
    return JSON.parse(await this.#api.text('GET', `${this.path}/${name}`))
  }

  /** Replaces an object. Returns false if it has changed since it was read. */
  async update(object: KubeObject): Promise<boolean> {
    const status = await this.#api.status('PUT', `${this.path}/${object.metadata.name}`, object)
    if (status !== 200 && status !== 409) throw new Error(`PUT ${this.path}: ${status}`)
    return status === 200
  }

  async delete(name: string): Promise<void> {
    await this.#api.text('DELETE', `${this.path}/${name}`)
  }

  /** Lists the objects. Without a `resourceVersion` in the query, the list is consistent. */
  async list(query: Readonly<Record<string, string>> = {}): Promise<KubeList> {
    return JSON.parse(await this.#api.text('GET', this.#url(query)))
  }

  /** Starts to record the changes from now on, until `signal` aborts. */
  async watch(signal: AbortSignal): Promise<Watch> {
    const open = async (resourceVersion: string) => {
      const url = this.#url({ watch: 'true', resourceVersion })
      const response = await this.#api.open('GET', url, { accept: METADATA_ONLY, signal })
      if (response.statusCode !== 200) throw new Error(`GET ${url}: ${response.statusCode}`)
      return createInterface({ input: response })
    }
    return new Watch(open, (await this.list()).metadata.resourceVersion)
  }

  #url(query: Readonly<Record<string, string>>): string {
    return `${this.path}?${new URLSearchParams({ ...query, labelSelector: `step=${this.#label}` })}`
  }
}

export interface WatchEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'ERROR'
  readonly object: KubeObject
}

/** Records events. Like an informer, it resumes after the last event if the server closes it. */
export class Watch {
  readonly events: WatchEvent[] = []
  #error: unknown = null

  constructor(open: (from: string) => Promise<AsyncIterable<string>>, from: string) {
    const record = async () => {
      for (;;) {
        for await (const line of await open(
          this.events.at(-1)?.object.metadata.resourceVersion ?? from,
        )) {
          const event: WatchEvent = JSON.parse(line)
          const previous = this.events.at(-1)?.object
          if (event.type === 'ERROR') throw new Error(`the watch failed: ${line}`)
          if (previous !== undefined && revisionOf(event.object) < revisionOf(previous))
            throw new Error(`the watch delivered an event out of order: ${line}`)
          this.events.push(event)
        }
      }
    }
    record().catch((error) => {
      this.#error = error
    })
  }

  /** Waits for at least `count` events and returns all of them. Throws if the watch has failed. */
  async received(count: number): Promise<readonly WatchEvent[]> {
    await until(`${count} watch events`, () => {
      if (this.#error !== null) throw this.#error
      return this.events.length >= count
    })
    return this.events
  }
}

/** Returns the sum of the API server's samples of a metric that have all of the given labels. */
export async function metric(api: HttpsClient, name: string, ...labels: string[]): Promise<number> {
  return (await api.text('GET', '/metrics'))
    .split('\n')
    .filter((line) => line.startsWith(`${name}{`) && labels.every((label) => line.includes(label)))
    .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0)
}
