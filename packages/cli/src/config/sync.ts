/** Applies a project's definitions and values files to its local cluster, for `quorate dev`. */
import { existsSync } from 'node:fs'
import { basename } from 'node:path'
import { type Client, QuorateError } from '@quorate/client'
import { MAX_CHANGED_FIELDS } from '@quorate/client/internal'
import { SCHEMA_KEY_PREFIX } from '../../../../src/schema/index.ts'
import { CommandError, fileError, reportError } from '../errors.ts'
import { warn } from '../output/terminal.ts'
import { hasReason } from '../reason.ts'
import { checkField, type Rules } from './checks.ts'
import { exportSchema } from './export.ts'
import type { Project, ProjectConfig } from './project.ts'
import { readPushRecord } from './push-record.ts'
import { formatProblems } from './schemas.ts'
import { ConcurrentChange, changesOf, commit, readConfig } from './stored.ts'
import { readValues } from './values-file.ts'

export const APPLY_BY_HAND =
  'Apply the configuration with "quorate config publish" and "quorate config push".'

/** Prints what changes. A definition that fails does not hold up the others. */
export async function syncProject(client: Client, { configs, problem }: Project): Promise<void> {
  if (problem) throw new CommandError(problem)
  for (const config of configs) {
    try {
      await putSchema(client, config)
      if (existsSync(config.valuesFile)) await seed(client, config)
    } catch (error) {
      if (error instanceof QuorateError && hasReason(error, 'userEmpty'))
        throw new CommandError('the cluster requires authentication', undefined, APPLY_BY_HAND)
      reportError(error)
    }
  }
}

/** Unlike `config publish`, this ignores the stored values: the app already runs the new code. */
async function putSchema(client: Client, config: ProjectConfig): Promise<void> {
  const { prefix } = config.definition
  const { json, warnings } = await exportSchema(config)
  const published = await client.get(SCHEMA_KEY_PREFIX + prefix)
  if (published && Buffer.compare(published.value, json) === 0) return
  await client.put(SCHEMA_KEY_PREFIX + prefix, json)
  for (const line of warnings) warn(`Warning: ${line}\n`)
  warn(`The schema of ${prefix} is now published.\n`)
}

/** Returns the contents of a definition's values file. Throws if they are invalid. */
async function readSeed(rules: Rules & { readonly local: ProjectConfig }) {
  const file = basename(rules.local.valuesFile)
  const values = await readValues(rules.local.valuesFile).catch((error) => {
    throw fileError(file, error)
  })
  const checks = Array.from(values, ([name, json]) => checkField(rules, name, json, 'entered'))
  const problems = checks.flat()
  if (problems.length > 0) throw new CommandError(formatProblems(`${file} is invalid`, problems))
  return values
}

/**
 * Like `config push`, for a local or new configuration. It skips edited fields until the file has
 * their values, and can take several writes.
 */
export async function seed(client: Client, local: ProjectConfig): Promise<void> {
  const { prefix } = local.definition
  const file = basename(local.valuesFile)
  const config = await readConfig(client, prefix)
  const values = await readSeed({ ...config, local })
  const { fields: stored, revision } = config
  const record = await readPushRecord(client, prefix)
  const isEdited = (name: string) => !record.owns(name, stored.get(name)?.value)
  const names = [...stored.keys(), ...values.keys(), ...record.names]
  const patch = new Map(names.map((name) => [name, values.get(name)]))
  const differences = [...changesOf(config, patch)]
  const changes = differences.filter(([name]) => !isEdited(name))
  try {
    do {
      const batch = new Map(changes.splice(0, MAX_CHANGED_FIELDS))
      await commit(client, prefix, batch, {
        guard: { stored, revision, scope: [] },
        message: `Apply ${file}`,
        ...(changes.length === 0 && record.update({ values: patch, owned: names })),
      })
      if (batch.size > 0) warn(`Applied ${file}: ${[...batch.keys()].join(', ')}\n`)
    } while (changes.length > 0)
  } catch (error) {
    if (error instanceof ConcurrentChange) return seed(client, local)
    throw error
  }
  for (const [name, json] of differences)
    if (isEdited(name) && !record.wasInFile(name, json))
      warn(`${prefix}${name} keeps your local edit, which differs from ${file}.\n`)
}
