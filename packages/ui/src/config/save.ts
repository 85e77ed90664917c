/** Saves a form's edits. It does not use the DOM, so that tests can run it beside other writers. */
import type { Client } from '@quorate/client'
import { configTransaction } from '@quorate/client/internal'

const CONFLICT =
  'Nothing was saved, because someone else has changed one of these values. Your edits are kept: go back to the form to choose.'

export interface FieldChange {
  readonly name: string
  /** The new JSON, or null to delete the key. */
  readonly text: string | null
  /** The mod revision of the value that the user saw, or 0 if there was no key. */
  readonly revision: bigint
}

/** Returns the revision of the write. Throws if someone else has changed one of the fields. */
export async function saveFields(
  client: Pick<Client, 'txn'>,
  prefix: string | Uint8Array,
  fields: readonly FieldChange[],
  message: string,
): Promise<bigint> {
  const changes = new Map(fields.map(({ name, text }) => [name, text]))
  const stored = new Map(fields.map((field) => [field.name, field]))
  // With an empty scope, only each field's own revision is compared.
  const guard = { stored, revision: 0n, scope: [] }
  const transaction = configTransaction(client, prefix, changes, { guard })
  const { succeeded, revision } = await transaction.commit({ message })
  if (!succeeded) throw new Error(CONFLICT)
  return revision
}
