/** What `quorate deploy` creates, one configuration, and the apps that read it with the real client. */

import * as z from 'zod'
import type * as quorate from '../../../../packages/client/src/index.ts'
import { scriptAt, WORKER_CONDITIONS } from '../../../../test/sim/deployment/runtime.ts'
import { centerOf } from './geography.ts'
import { type Machine, Platform, type PlatformOptions, ROOT_PASSWORD } from './platform.ts'

export const ORIGIN = 'https://quorate.example.com'
export const USER = 'app'
/** Long enough for the members to sleep and hibernate, in milliseconds. */
export const QUIET_MS = 60_000

export const startClient = scriptAt('packages/client/src/index.ts', WORKER_CONDITIONS)<
  typeof quorate
>

/** The configuration is one number, which each write increases. Its fallback is 0. */
export type Reader = Pick<quorate.Config<{ version: number }>, 'snapshot'>

export interface Read {
  readonly startedAt: number
  readonly ms: number
  readonly isStale: boolean
  /** Whether the read missed a write that had settled before it started. */
  readonly isMissed: boolean
}

interface DeploymentOptions extends PlatformOptions {
  /** The cluster that holds the configuration. */
  readonly cluster?: string
}

export class Deployment {
  readonly platform: Platform
  /** The last write that has settled. */
  #version = 0
  #apiKey = ''
  readonly #cluster: string
  readonly #admin: Machine = { place: centerOf('weur', 'AMS') }

  private constructor({ cluster = 'default', ...options }: DeploymentOptions) {
    this.#cluster = cluster
    this.platform = new Platform(options)
  }

  /** Runs `measure` on virtual time, against a new deployment whose members have hibernated. */
  static async run<T>(
    options: DeploymentOptions,
    measure: (d: Deployment) => Promise<T>,
  ): Promise<T> {
    const deployment = new Deployment(options)
    const { time } = deployment.platform
    const results: T[] = []
    time.spawn(async () => {
      await deployment.#setUp()
      results.push(await measure(deployment))
    })
    await time.run(Number.POSITIVE_INFINITY, () => results.length > 0)
    if (results[0] === undefined) throw new Error('the measurement waits for nothing')
    return results[0]
  }

  async #setUp(): Promise<void> {
    const { fetch } = this.platform.hostOf(this.#admin).globals
    const post = async (path: string, authorization: string, body?: object, to = this.#cluster) => {
      const headers = authorization === '' ? {} : { authorization }
      const init = { method: 'POST', headers, body: JSON.stringify(body) }
      const response = await fetch(`${ORIGIN}/clusters/${to}${path}`, init)
      if (!response.ok) throw new Error(`${path}: ${await response.text()}`)
      return (await response.json()) as Record<string, string>
    }
    for (const cluster of new Set(['default', this.#cluster]))
      await post('', `Basic ${btoa(`root:${ROOT_PASSWORD}`)}`, undefined, cluster)
    const login = { name: 'root', password: ROOT_PASSWORD }
    const { token = '' } = await post('/v3/auth/authenticate', '', login)
    const perm = { permType: 'READWRITE', key: 'AA==', range_end: 'AA==' }
    await post('/v3/auth/role/add', token, { name: USER })
    await post('/v3/auth/role/grant', token, { name: USER, perm })
    await post('/v3/auth/user/add', token, { name: USER, options: { no_password: true } })
    await post('/v3/auth/user/grant', token, { user: USER, role: USER })
    const created = await post('/v3/auth/apikey/create', token, { name: 'web', user: USER })
    this.#apiKey = created.api_key ?? ''
    await this.write()
    await this.platform.time.sleep(QUIET_MS)
  }

  /** Starts an app's isolate. Each call of the returned function creates a client in it. */
  startApp(machine: Machine, route: 'binding' | 'url' = 'binding') {
    const { connect, defineConfig } = startClient(this.platform.hostOf(machine))
    const fields = { version: z.number() }
    const definition = defineConfig('shop/', { fields, fallback: { version: 0 } })
    const cluster = this.#cluster
    const binding = this.platform.binding(machine, { user: USER, cluster }) as quorate.Binding
    return (options?: quorate.ConfigOptions) => {
      const client =
        route === 'url' ? connect({ url: ORIGIN, cluster, apiKey: this.#apiKey }) : connect(binding)
      return client.config(definition, options)
    }
  }

  /** Changes the configuration, and waits until that has settled. */
  async write(): Promise<void> {
    const version = this.#version + 1
    await this.startApp(this.#admin)().set({ version }, { settle: true })
    this.#version = version
  }

  async read(reader: Reader): Promise<Read> {
    const { time } = this.platform
    const [startedAt, settled] = [time.now, this.#version]
    const { value, stale } = await reader.snapshot()
    const isMissed = value.version < settled
    return { startedAt, ms: time.now - startedAt, isStale: stale, isMissed }
  }
}
