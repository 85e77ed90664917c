/** Chooses and describes the automatic compaction of a new deployment. */
import { findConfig } from '../project/config.ts'
import { sourceFolder } from './worker.ts'

const MODE = 'QUORATE_AUTO_COMPACTION_MODE'
const RETENTION = 'QUORATE_AUTO_COMPACTION_RETENTION'
const DEFAULTS = { [MODE]: 'revision', [RETENTION]: '1000000' }

/** Returns the defaults, unless the Worker's own Wrangler file sets either variable. */
export function compactionVariables(folder = sourceFolder()): Record<string, string> {
  const own = Object(findConfig(folder).data.vars)
  return MODE in own || RETENTION in own ? {} : DEFAULTS
}

/** Returns a note for the output if the Worker has the defaults. */
export function describeCompaction(variables: Readonly<Record<string, string>>): string[] {
  if (Object.entries(DEFAULTS).some(([name, text]) => variables[name] !== text)) return []
  return [
    `Automatic compaction keeps the last 1,000,000 revisions. To change that, set both ${MODE} and ${RETENTION}.`,
  ]
}
