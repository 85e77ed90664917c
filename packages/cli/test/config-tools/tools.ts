/** A project, and every tool that writes its configuration, on a simulated cluster. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type ConfigDefinition, connect, op, type QuorateError, RESET } from '@quorate/client'
import { expect, onTestFinished, vi } from 'vitest'
import { temporaryDir } from '../../../../test/harness/processes.ts'
import { Deployment, LOCAL_ORIGIN } from '../../../../test/worker/deployment.ts'
import { saveFields } from '../../../ui/src/config/save.ts'
import * as transport from '../../src/fetch.ts'

// A static import would check the whole CLI against the Workers types, which the deployment needs.
const { quorate } = await vi.importActual<{
  quorate(args: readonly string[]): Promise<{ readonly code: number; readonly err: string }>
}>('../run.ts')

/** The new value of each field. Undefined deletes its key. */
export type Patch = Readonly<Record<string, unknown>>
/** Resolves to false if the write is rejected as invalid. A rollback uses `earlier` instead. */
export type Tool = (patch: Patch, earlier?: bigint) => Promise<boolean>

export const MESSAGE = 'Because'

async function isAccepted(write: Promise<unknown>): Promise<boolean> {
  try {
    await write
    return true
  } catch (error) {
    if ((error as QuorateError).code !== 'INVALID_ARGUMENT') throw error
    return false
  }
}

async function cli(...args: string[]): Promise<boolean> {
  const { code, err } = await quorate(['--endpoints', LOCAL_ORIGIN, ...args, '-m', MESSAGE])
  if (code !== 0) expect(err).toMatch(/invalid|Nothing was written|the limit is/)
  return code === 0
}

/** Makes a project that exports `definition` the current folder, until the test ends. */
function enterProject(definition: ConfigDefinition): void {
  const [before, dir] = [process.cwd(), temporaryDir(onTestFinished)]
  vi.stubGlobal('definition', definition)
  vi.stubEnv('XDG_CONFIG_HOME', dir)
  writeFileSync(join(dir, 'quorate.config.mjs'), 'export const app = globalThis.definition')
  process.chdir(dir)
  onTestFinished(() => {
    process.chdir(before)
    vi.unstubAllGlobals()
    vi.unstubAllEnvs()
    vi.restoreAllMocks()
  })
}

export function setUp(definition: ConfigDefinition) {
  enterProject(definition)
  const { prefix } = definition
  const deployment = Deployment.single()
  /** `beforeTxn` runs before each transaction reaches the cluster. */
  const network = { beforeTxn: (): unknown => undefined }
  const fetch = async (url: unknown, init?: RequestInit) => {
    if (String(url).endsWith('/txn')) await network.beforeTxn()
    return deployment.fetch(String(url), init)
  }
  vi.spyOn(transport, 'fetchWith').mockReturnValue(fetch)
  const client = () => connect({ url: LOCAL_ORIGIN, fetch })
  const q = client()
  const [keys, config] = [q.namespace(prefix), q.config(definition)]
  const stored = async () => {
    const entries = await keys.getAll({ prefix: '' })
    return new Map(entries.filter(({ key }) => !key.includes('/')).map((e) => [e.key, e]))
  }
  const tools = {
    'config.set': (patch) => isAccepted(config.set(withResets(patch), { message: MESSAGE })),
    'config.set with a function': (patch) => isAccepted(config.set(() => withResets(patch))),
    'config.rollback': (_, earlier = 1n) => isAccepted(config.rollback(earlier)),
    'q.rollback': (_, earlier = 1n) => isAccepted(keys.rollback({ prefix: '' }, earlier)),
    /** It stores a string without quotes, which is not JSON. */
    'q.txn'(patch) {
      const operations = Object.entries(patch).map(([name, value]) =>
        value === undefined ? op.delete(name) : op.put(name, textOf(value)),
      )
      return isAccepted(
        keys
          .txn()
          .then(...operations)
          .commit(),
      )
    },
    async dashboard(patch) {
      const seen = await stored()
      const fields = Object.entries(patch).map(([name, value]) => ({
        name,
        text: JSON.stringify(value) ?? null,
        revision: seen.get(name)?.revision ?? 0n,
      }))
      return isAccepted(saveFields(q, prefix, fields, MESSAGE))
    },
    ...commandsFor(prefix, async () => [...(await stored()).keys()]),
  } satisfies Record<string, Tool>
  const publish = async () => expect(await cli('config', 'publish', prefix)).toBe(true)
  return { deployment, network, client, keys, stored, tools, publish }
}

function commandsFor(prefix: string, storedNames: () => Promise<string[]>) {
  const set = (patch: Patch, ...flags: string[]) => {
    const args = Object.entries(patch).map(([name, value]) =>
      value === undefined ? `--reset=${name}` : `${name}=${textOf(value)}`,
    )
    return cli('config', 'set', prefix, ...args, ...flags)
  }
  return {
    'quorate config set': (patch) => set(patch),
    'quorate config set --no-verify': (patch) => set(patch, '--no-verify'),
    async 'quorate config push'(patch) {
      writeFileSync('app.json', JSON.stringify(patch))
      const names = new Set([...Object.keys(patch), ...(await storedNames())])
      return cli(
        'config',
        'push',
        prefix,
        '--yes',
        ...[...names].map((name) => `--overwrite=${name}`),
      )
    },
    'quorate config rollback': (_, earlier) =>
      cli('config', 'rollback', prefix, `--to=${earlier}`, '--yes'),
    'quorate rollback': (_, earlier) =>
      cli('rollback', prefix, '--prefix', `--to=${earlier}`, '--yes'),
    'quorate import'(patch) {
      writeFileSync('import.json', JSON.stringify(patch))
      return cli('import', 'import.json', prefix)
    },
    'quorate put'(patch) {
      const [name, value = ''] = Object.entries(patch)[0] ?? []
      return cli('put', prefix + name, textOf(value))
    },
  } satisfies Record<string, Tool>
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value)
}

function withResets(patch: Patch): Patch {
  return Object.fromEntries(Object.entries(patch).map(([name, value = RESET]) => [name, value]))
}
