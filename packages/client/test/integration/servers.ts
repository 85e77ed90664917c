/**
 * What the client is tried against: Quorate in workerd and, where there is a binary, a real etcd:
 * `ETCD`, or what `npm run test:etcd` has built.
 */
import { existsSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { Servers } from '../../../../test/etcd/servers.ts'
import { address, start, temporaryDir } from '../../../../test/harness/processes.ts'
import type { ConnectOptions } from '../../src/index.ts'

const given = process.env.ETCD
const cached = join(
  process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'),
  'quorate-etcd-v3.7.3',
  'etcd',
)
const etcd =
  given === undefined || given === ''
    ? cached
    : statSync(given).isDirectory()
      ? join(given, 'etcd')
      : given

/** For `expect.poll`, which waits one second by itself: a client's backoff alone may be two. */
export const PATIENT = { timeout: 10_000 } as const

export interface Server {
  readonly url: string
  readonly stop: () => Promise<void>
}

export interface Kind {
  readonly name: 'Quorate' | 'etcd'
  readonly start: () => Promise<Server>
}

export async function startQuorate(env: Readonly<Record<string, string>> = {}): Promise<Server> {
  const cleanUps: (() => Promise<void>)[] = []
  const dir = temporaryDir((cleanUp) => cleanUps.push(cleanUp))
  const url = await address(start(['--port', '0', '--data-dir', dir], { direct: true, env }))
  return {
    url,
    stop: async () => {
      for (const cleanUp of cleanUps) await cleanUp()
    },
  }
}

async function startEtcd(): Promise<Server> {
  const servers = new Servers(etcd)
  const cleanUps: (() => Promise<void>)[] = []
  const dir = temporaryDir((cleanUp) => cleanUps.push(cleanUp))
  const url = await servers.etcd(dir)
  return {
    url,
    stop: async () => {
      servers.end()
      for (const cleanUp of cleanUps) await cleanUp()
    },
  }
}

/** Servers, and how calls get there. */
export interface Way extends Kind {
  readonly way: string
  readonly options: Pick<ConnectOptions, 'session'>
}

export const kinds: readonly Kind[] = [
  { name: 'Quorate', start: startQuorate },
  ...(existsSync(etcd) ? [{ name: 'etcd', start: startEtcd } as const] : []),
]

export const ways: readonly Way[] = [
  ...kinds.map((kind) => ({ ...kind, way: 'calls', options: { session: false } })),
  { name: 'Quorate', start: startQuorate, way: 'a session', options: { session: true } },
]
