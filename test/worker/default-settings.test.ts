/** The comments in wrangler.toml must show the settings that apply if no variable is set. */
// @module-tag slow
import { readFileSync } from 'node:fs'
import { parse } from 'smol-toml'
import { expect, test, vi } from 'vitest'
import { configuredMembers, configuredRegions } from '../../src/cluster/regions.ts'
import { parseSettings } from '../../src/durable/index.ts'
import { traceUrl } from '../../src/durable/locator.ts'
import { parseBudgetSize } from '../../src/durable/memory.ts'
import { MAX_QUOTA_BYTES } from '../../src/limits.ts'
import { retentionCount, scheduledClusters } from '../../src/worker/admin/backups.ts'
import { Subrequests } from '../../src/worker/context/subrequests.ts'

vi.mock('cloudflare:workers', () => ({ DurableObject: class {} }))

type Variables = Record<string, string>

const FILE = readFileSync(`${import.meta.dirname}/../../wrangler.toml`, 'utf8')

/** Returns the file's variables after uncommenting those under one heading. */
function uncomment(heading: string): Variables {
  const sections = FILE.split(/^(?=# --- )/m).map((section) =>
    section.startsWith(`# --- ${heading}.`)
      ? section.replace(/^# (?=QUORATE_\w+ =)/gm, '')
      : section,
  )
  return parse(sections.join('')).vars as Variables
}

function settingsOf(env: Variables) {
  const subrequests = new Subrequests(env)
  let usableSubrequests = 0
  for (; !subrequests.isExhausted; usableSubrequests++) subrequests.add()
  return {
    ...parseSettings(env, MAX_QUOTA_BYTES, { log: () => {} }),
    members: configuredMembers(env),
    regions: configuredRegions(env),
    memoryBytes: parseBudgetSize(env.QUORATE_MEMORY_BUDGET_BYTES),
    usableSubrequests,
    traceUrl: traceUrl(env),
    backupsKept: retentionCount(env),
    backupClusters: scheduledClusters(env),
  }
}

const DEFAULTS = uncomment('Defaults')

test('uncommenting the defaults changes no setting', () => {
  expect(parse(FILE).vars).toEqual({})
  expect(Object.keys(DEFAULTS)).toHaveLength(10)
  expect(settingsOf(DEFAULTS)).toEqual(settingsOf({}))
})

// "0", a misspelled name and an invalid value would all select the default too.
test.each(Object.entries(DEFAULTS))(
  '%s = "%s" is a real value that can be edited',
  (name, text) => {
    expect(text).not.toBe('0')
    expect(settingsOf({ [name]: `1${text}` })).not.toEqual(settingsOf({}))
  },
)

test("a member's optional features are off until their examples are uncommented", () => {
  expect(settingsOf({})).toMatchObject({
    retention: null,
    maxWritesPerSecond: 0,
    corruptCheckMs: 0,
    leaders: [],
  })
  expect(settingsOf(uncomment('Off by default'))).toMatchObject({
    retention: { mode: 'periodic', ms: 86_400_000 },
    maxWritesPerSecond: 10,
    corruptCheckMs: 3_600_000,
    leaders: ['m2', 'm1'],
  })
})

test('zero and empty values select the defaults', () => {
  const deployed = {
    QUORATE_AUTO_COMPACTION_MODE: 'periodic',
    QUORATE_AUTO_COMPACTION_RETENTION: '0',
    QUORATE_QUOTA_BACKEND_BYTES: '0',
    QUORATE_MAX_WRITES_PER_SECOND: '0',
    QUORATE_MEMORY_BUDGET_BYTES: '0',
    QUORATE_CORRUPT_CHECK_TIME: '0',
    QUORATE_WATCH_PROGRESS_NOTIFY_INTERVAL: '0',
    QUORATE_LEADERS: '',
  }
  expect(settingsOf(deployed)).toEqual(settingsOf({}))
})
