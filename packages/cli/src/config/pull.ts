/** `config pull`, which merges the stored fields into a values file. */
import { statSync } from 'node:fs'
import type { Client } from '@quorate/client'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { shellWord } from '../output/shell.ts'
import { printable, warn } from '../output/terminal.ts'
import { checkStoredFields, isRead, namesOf, withLocal } from './checks.ts'
import { loadProject } from './project.ts'
import { HiddenRecord, readPushRecord } from './push-record.ts'
import { formatProblems } from './schemas.ts'
import { changesOf, readConfig, type StoredConfig } from './stored.ts'
import { needsTag, readValues, writeValues } from './values-file.ts'

const NOT_PLAIN =
  'a values file cannot hold a number above 2^53, or an object that has only $text or $base64'

export async function pull(
  prefix: string,
  file: string | undefined,
  { overwrite = [] }: { readonly overwrite?: readonly string[] },
  command: Command,
): Promise<void> {
  const project = await loadProject()
  if (file === undefined && project.file && project.problem)
    throw new CommandError(
      `Nothing was written, because ${project.problem}`,
      EXIT.error,
      'Name the file to write after the prefix, or pass - to print the values.',
    )
  const client = await connect(command)
  const config = await withLocal(await readConfig(client, prefix), project)
  const fields = new Map([...config.fields].filter(([name]) => isRead(config, name)))
  if (fields.size === 0)
    throw new CommandError(`Nothing was written, because no field is stored under "${prefix}".`)
  const path = file ?? config.local?.valuesFile ?? '-'
  const { edits, disputed } = await findEdits(client, { ...config, fields }, path, overwrite)
  const values = new Map(Array.from(fields, ([name, { value }]) => [name, value]))
  for (const [name, json] of edits)
    if (json) values.set(name, json)
    else values.delete(name)
  // The file is the base of the fallback, and the app cannot start with an invalid one.
  const pulled = namesOf(config).filter((name) => !edits.has(name))
  const problems = checkStoredFields(config, pulled)
  for (const [name, json] of values)
    if (config.local && problems.length === 0 && needsTag(json))
      problems.push(`${prefix}${name}: ${NOT_PLAIN}`)
  const summary = formatProblems('these stored fields are invalid', problems)
  if (problems.length > 0 && path !== '-') {
    const advice = 'Fix them with "quorate config set", or pass - as the file to print the values.'
    throw new CommandError(`Nothing was written, because ${summary}`, EXIT.error, advice)
  }
  if (problems.length > 0) warn(`Warning: ${summary}\n`)
  await writeValues(path, values)
  if (edits.size > 0) warn(`Kept as in the file: ${printable([...edits.keys()].join(', '))}\n`)
  if (path !== '-') warn(`Wrote ${path}.\n`)
  if (disputed.length > 0)
    throw new CommandError(
      'some fields were not pulled, because both the file and the cluster may have changed them.',
      EXIT.error,
      `To take the stored values, add: ${disputed.map((name) => `--overwrite ${shellWord(name)}`).join(' ')}`,
    )
}

/** Returns the file's changes since the last push, and those that the cluster has changed too. */
async function findEdits(
  client: Client,
  config: StoredConfig,
  path: string,
  overwrite: readonly string[],
) {
  const hasText = path !== '-' && statSync(path, { throwIfNoEntry: false })?.size
  const values = hasText ? await readValues(path) : new Map<string, Uint8Array>()
  if (values.size === 0) return { edits: values, disputed: [] }
  // Without the record, any difference can be an edit.
  const record = await readPushRecord(client, config.prefix).catch((error) => {
    if (!(error instanceof HiddenRecord)) throw error
    warn(`Warning: ${error.message}\n`)
  })
  const names = [...values.keys(), ...config.fields.keys()].filter(
    (name) => !overwrite.includes(name) && !record?.wasInFile(name, values.get(name)),
  )
  const edits = changesOf(config, new Map(names.map((name) => [name, values.get(name)])))
  const isDisputed = (name: string) => !record?.wasInFile(name, config.fields.get(name)?.value)
  return { edits, disputed: [...edits.keys()].filter(isDisputed) }
}
