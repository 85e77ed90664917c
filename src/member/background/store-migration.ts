import { APPLY_SLICE_ROWS, MIGRATION_PAUSE_MS, SLICE_BYTES } from '../../limits.ts'
import type { Store, StoreMigration } from '../../mvcc/index.ts'
import type { Clock } from '../../ports.ts'
import type { Flags } from '../apply/flags.ts'
import type { BusyReason } from '../turn/awake-reason.ts'
import type { LogLine } from '../turn/logger.ts'

/** The parts of the replica that a migration depends on. */
export interface MigratorHost {
  readonly store: Store
  readonly flags: Pick<Flags, 'format' | 'alarms'>
  readonly quota: { readonly isRecovering: boolean }
  readonly safeMode: { readonly isActive: boolean }
  readonly logLine: LogLine
  turn(fn: () => void): void
}

/**
 * Migrates the store in the background once the upgrade has been finalized. Each member does this
 * on its own. Nothing waits for it, because the store serves every call at any stage.
 */
export class Migrator {
  readonly #host: MigratorHost
  readonly #clock: Clock
  #isScheduled = false
  /**
   * Set if a slice has thrown. The next incarnation retries it, because it may run fixed code. A
   * snapshot also causes a retry, by clearing the store's error.
   */
  #hasFailed = false

  constructor(host: MigratorHost, clock: Clock) {
    this.#host = host
    this.#clock = clock
  }

  /** The migration that may run now, or null. */
  get #runnable(): StoreMigration | null {
    const { store, flags, quota, safeMode } = this.#host
    const migration = store.pendingMigration(flags.format)
    if (migration === null || (this.#hasFailed && store.migrationError !== null)) return null
    // Leave the data and the free space alone while the owner repairs the cluster.
    if (safeMode.isActive || flags.alarms.length > 0 || quota.isRecovering) return null
    // A snapshot is about to replace the rows, or a partly applied entry is still extending them.
    if (store.importing !== null || store.hasTwoStates || store.pendingJob !== null) return null
    return migration
  }

  busyReason(): BusyReason | null {
    return this.#runnable === null ? null : 'storeMigration'
  }

  /** Runs at the end of each turn and schedules the next slice, if any. */
  settle(): void {
    if (this.#isScheduled || this.#runnable === null) return
    this.#isScheduled = true
    this.#clock.setTimer(MIGRATION_PAUSE_MS, () => this.#host.turn(() => this.#runSlice()))
  }

  #runSlice(): void {
    this.#isScheduled = false
    const migration = this.#runnable
    if (migration === null) return
    const { store, logLine } = this.#host
    const { format } = migration
    store.migrateSlice(migration, { rows: APPLY_SLICE_ROWS, bytes: SLICE_BYTES })
    const error = store.migrationError
    this.#hasFailed = error !== null
    if (error !== null) logLine('error', 'store migration failed', { format, error })
    else if (store.pendingMigration(format) === null) logLine('info', 'store migrated', { format })
  }
}
