/**
 * Derives the expected contents of a snapshot from the log and the models, and checks an etcd
 * snapshot file against them.
 */

import { decodeRole as permissionsOf } from '../../../src/auth/index.ts'
import { parseLease, parseRole, parseUser, parseVersion } from '../../../src/backup/parse.ts'
import { Reader } from '../../../src/bbolt/index.ts'
import { logIndex } from '../../../src/types.ts'
import { violated } from '../../harness/faults.ts'
import { text } from '../codec.ts'
import { type Kv, Model } from '../model.ts'
import type { AuthModel } from './auth-model.ts'
import type { Committed } from './steps.ts'
import { replay, witnessOf } from './witness.ts'

/** The file ends with its SHA-256. */
const CHECKSUM_BYTES = 32
/** A lease with a shorter TTL than this, in seconds, may have expired since a restore. */
export const LONG_TTL = 60

/** The complete state of a cluster at a log index. */
export interface State {
  readonly index: number
  readonly model: Model
  readonly auth: AuthModel
}

/** Returns the state after applying the log up to `index`. */
export function stateAt(committed: readonly Committed[], index: number): State {
  const model = new Model()
  const replayed = replay(committed, index)
  for (const { request, error, firstLease } of witnessOf(replayed))
    if (error === null) model.apply(request, firstLease)
  return { index, model, auth: replayed.auth }
}

/** A snapshot file's entries as text, by bucket. */
type Lines = Readonly<
  Record<'versions' | 'leases' | 'users' | 'roles' | 'marks', readonly string[]>
>

function versionLine(
  main: number,
  sub: number,
  key: string,
  kv: Omit<Kv, 'key' | 'mod'> | null,
): string {
  const content =
    kv === null
      ? 'deleted'
      : `${kv.create} ${kv.version} lease ${kv.lease} ${JSON.stringify(kv.value)}`
  return `${main}_${sub} ${JSON.stringify(key)} ${content}`
}

/**
 * Lists the versions that survive compaction: versions above the compacted revision, versions that
 * are visible at that revision, and deletes at exactly that revision.
 */
function versionLines({ changes, compacted }: Model): string[] {
  const visible = new Map<string, number>()
  changes.forEach((change, i) => {
    if (change.revision <= compacted) visible.set(change.key, i)
  })
  const lines: string[] = []
  let [main, sub] = [0, 0]
  changes.forEach(({ revision, key, kv }, i) => {
    sub = revision === main ? sub + 1 : 0
    main = revision
    const kept =
      revision > compacted || (visible.get(key) === i && (kv !== null || revision === compacted))
    if (kept) lines.push(versionLine(main, sub, key, kv))
  })
  return lines
}

function expectedLines({ index, model, auth }: State, restored: boolean): Lines {
  const leases = [...model.leases].sort(([a], [b]) => Number(BigInt(a) - BigInt(b)))
  const marks = [`auth ${auth.revision}`, `compacted ${model.compacted}`]
  return {
    versions: versionLines(model),
    leases: leases
      .filter(([, ttl]) => !restored || ttl >= LONG_TTL)
      .map(([id, ttl]) => `${id} ${ttl}`),
    users: [...auth.users].map(([name, roles]) => `${name} ${[...roles].sort().join()}`).sort(),
    roles: [...auth.roles]
      .map(([name, list]) => `${name} ${list.map((p) => `${p.key}-${p.end}:${p.type}`).join()}`)
      .sort(),
    marks: restored ? marks : [...marks, `index ${index}`],
  }
}

async function fileLines(file: Uint8Array, restored: number): Promise<Lines> {
  const reader = await Reader.open(
    async (offset, length) => file.subarray(offset, offset + length),
    file.length - CHECKSUM_BYTES,
  )
  const decoder = new TextDecoder()
  const lines = {
    versions: [] as string[],
    leases: [] as string[],
    users: [] as string[],
    roles: [] as string[],
  }
  for await (const entry of reader.entries('key')) {
    const v = parseVersion(entry)
    if (restored > 0 && v.main > restored) break
    const kv = {
      create: v.createRev,
      version: v.version,
      value: text(v.value),
      lease: String(v.lease),
    }
    lines.versions.push(versionLine(v.main, v.sub, text(v.key), v.version === 0 ? null : kv))
  }
  for await (const entry of reader.entries('lease')) {
    const { id, ttl } = parseLease(entry)
    if (restored === 0 || ttl >= LONG_TTL) lines.leases.push(`${id} ${ttl}`)
  }
  for await (const entry of reader.entries('authUsers')) {
    const { name, roles } = parseUser(entry, logIndex(1))
    lines.users.push(`${name} ${roles.join()}`)
  }
  for await (const entry of reader.entries('authRoles')) {
    const { key, data } = parseRole(entry)
    const permissions = permissionsOf(data).map(
      (p) => `${text(p.key)}-${text(p.rangeEnd)}:${p.type}`,
    )
    lines.roles.push(`${text(key)} ${permissions.join()}`)
  }
  const numbers = new Map<string, number>()
  for (const bucket of ['auth', 'meta'])
    for await (const { key, value } of reader.entries(bucket))
      if (value.length >= 8)
        numbers.set(
          decoder.decode(key),
          Number(new DataView(value.buffer, value.byteOffset, 8).getBigUint64(0)),
        )
  const marks = [
    `auth ${numbers.get('authRevision')}`,
    `compacted ${numbers.get('finishedCompactRev') ?? -1}`,
  ]
  if (restored === 0) marks.push(`index ${numbers.get('consistent_index')}`)
  return { ...lines, marks }
}

/**
 * Checks that the file contains exactly the given state. If the file comes from a restored cluster,
 * `restored` is the revision that was restored, and the check ignores later writes and short
 * leases. Otherwise `restored` is 0.
 */
export async function checkFile(
  label: string,
  file: Uint8Array,
  state: State,
  restored = 0,
): Promise<void> {
  const want = expectedLines(state, restored > 0)
  const have = await fileLines(file, restored)
  for (const bucket of ['marks', 'versions', 'leases', 'users', 'roles'] as const) {
    const [expected, actual] = [want[bucket], have[bucket]]
    for (let i = 0; i < Math.max(expected.length, actual.length); i++)
      if (expected[i] !== actual[i])
        violated(
          `${label}: got ${actual.length} ${bucket}, expected ${expected.length}; first mismatch at ${i}: got ${truncate(actual[i])}, expected ${truncate(expected[i])}`,
        )
  }
}

function truncate(line: string | undefined): string {
  return line === undefined ? 'nothing' : line.slice(0, 120)
}
