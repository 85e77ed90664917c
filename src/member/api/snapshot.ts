/** Serves backups. The member pins a consistent state and returns it in chunks. */

import { hexOf } from '../../base/hex.ts'
import { type Membership, membershipToWire } from '../../cluster/membership.ts'
import { Errors } from '../../errors/index.ts'
import { BACKUP_CHUNK_ROWS, MAX_BACKUPS, PIN_MS, SNAPSHOT_CHUNK_BYTES } from '../../limits.ts'
import {
  BACKUP_FORMAT,
  BACKUP_START,
  type Backup,
  decodeBackupCursor,
  encodeBackupCursor,
} from '../../mvcc/index.ts'
import type { Clock, Random } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import { decodeMessage } from '../../proto/wire.ts'
import { type ConfState, EntryType } from '../../raft/index.ts'
import { following, type LogIndex, logIndex } from '../../types.ts'
import type { Engine } from '../engine/engine.ts'
import { confToWire } from '../storage/peer-codec.ts'
import type { CallResponse } from '../turn/reply.ts'

/**
 * The read limit for a probe, which can stop at the first non-empty entry since the last backup.
 */
const PROBE_BYTES = 1

/** Reports whether a call continues a backup. The caller was authorized when the backup started. */
export function continuesBackup(body: Uint8Array): boolean {
  return decodeMessage(quorate.member.BackupRequest, body).cursor.length > 0
}

/** Reports whether the backup must include every write that was acknowledged before it started. */
export function isLinearizable(body: Uint8Array): boolean {
  return decodeMessage(quorate.member.BackupRequest, body).linearizable
}

/** Reports whether the caller accepts a backup from a member in safe mode. */
export function allowsSafeMode(body: Uint8Array): boolean {
  return decodeMessage(quorate.member.BackupRequest, body).allowSafeMode
}

/**
 * The backups in progress. They are lost on restart, but a backup can resume if no entry has been
 * applied since it started.
 */
export class Backups {
  readonly #engine: Engine
  readonly #clock: Clock
  readonly #random: Random
  readonly #open = new Map<string, Backup>()

  constructor(engine: Engine, ports: { readonly clock: Clock; readonly random: Random }) {
    this.#engine = engine
    this.#clock = ports.clock
    this.#random = ports.random
  }

  /**
   * Starts a backup or returns its next chunk. Throws an EtcdError if the backup cannot continue
   * and must be restarted.
   */
  handle(body: Uint8Array): CallResponse {
    const request = decodeMessage(quorate.member.BackupRequest, body)
    const { cursor, sizes, hold, probe, since, format } = request
    if (probe) return this.#probe(logIndex(toNumber(since)))
    if (format !== BACKUP_FORMAT) throw Errors.versionMismatch()
    if (cursor.length === 0) return this.#start()
    const { id, at, ...header } = decodeMessage({ decode: decodeBackupCursor }, cursor)
    const name = hexOf(id)
    const backup = this.#open.get(name) ?? this.#reopen(name, header)
    backup.renew(this.#clock.now() + PIN_MS)
    if (hold) return {}
    const { data, next } = backup.chunk(at, sizes, BACKUP_CHUNK_ROWS, SNAPSHOT_CHUNK_BYTES)
    if (next === null && !sizes) this.#close(name, backup)
    return next === null
      ? { body: data }
      : { body: data, next: encodeBackupCursor({ id, at: next, ...header }) }
  }

  #probe(since: LogIndex): CallResponse {
    const { log, membership, conf } = this.#engine
    const end = log.lastIndex()
    const entries = end > since ? log.entries(following(since), following(end), PROBE_BYTES) : []
    const isSame =
      typeof entries !== 'string' &&
      entries.length === end - since &&
      entries.every(({ type, data }) => type === EntryType.Normal && data.length === 0)
    const state = { index: isSame ? since : end, membership: membershipWithConf(membership, conf) }
    return { body: quorate.member.BackupState.encode(state).finish() }
  }

  #start(): CallResponse {
    const { store, term, membership, conf, flags } = this.#engine
    const id = this.#random.bytes(8)
    const { header } = this.#add(hexOf(id))
    const state = quorate.member.BackupState.encode({
      revision: header.revision,
      compacted: header.compacted,
      index: store.appliedIndex,
      term,
      membership: membershipWithConf(membership, conf),
      flags: flags.toWire(),
    }).finish()
    return { body: state, next: encodeBackupCursor({ id, at: BACKUP_START, ...header }) }
  }

  /**
   * Reopens a backup after a restart. This works only if nothing has been applied since it started.
   */
  #reopen(
    name: string,
    header: Pick<Backup['header'], 'index' | 'revision' | 'compacted'>,
  ): Backup {
    const { store } = this.#engine
    const same = store.appliedIndex === header.index && store.compactRevision === header.compacted
    if (!same) throw Errors.snapshotExpired()
    return this.#add(name)
  }

  #add(name: string): Backup {
    const now = this.#clock.now()
    for (const [other, backup] of this.#open)
      if (backup.expiresAt <= now) this.#close(other, backup)
    if (this.#open.size >= MAX_BACKUPS) throw Errors.tooManyRequests()
    const backup = this.#engine.store.beginBackup(now + PIN_MS)
    this.#open.set(name, backup)
    return backup
  }

  #close(name: string, backup: Backup): void {
    backup.close()
    this.#open.delete(name)
  }
}

function membershipWithConf(membership: Membership, conf: ConfState): quorate.member.IMembership {
  return { ...membershipToWire(membership), conf: confToWire(conf) }
}
