/**
 * The advice for each fault that has a runbook in docs/guides/operations.md. The runbooks' test
 * checks that every command here is one that it has run.
 */

const see = (title: string) => `See "${title}" in the operations guide.`

export const COMPACT =
  'Get the revision from "quorate endpoint status -w json", and run "quorate compaction <revision> --physical".'

export const NO_SPACE = `Delete the keys that you do not need. ${COMPACT} Then run "quorate defrag --cluster" and "quorate alarm disarm". ${see('Clear a NOSPACE alarm')}`

export const CORRUPT = `The members have different data. Run "quorate doctor" to see which one differs. ${see('Repair a corrupt member')}`

export const SAFE_MODE = `Save a snapshot, then deploy a fix or roll back. ${see('Recover from safe mode')}`

export const LOST_QUORUM = `Wait if the members will return. If they are permanently lost, run "quorate recover". ${see('Recover from quorum loss')}`

export const ADD_MEMBER = '"quorate member add <name> --peer-urls http://<name>.<region>:2380"'

/** The ID is 0 if no majority agrees on the data. */
export function corruptMember(id: bigint): string {
  const steps =
    id === 0n
      ? 'No majority agrees on the data.'
      : `Its data differs. Run "quorate member remove ${id.toString(16)}", ${ADD_MEMBER} and "quorate alarm disarm".`
  return `${steps} ${see('Repair a corrupt member')}`
}

export function lostMember(id: bigint): string {
  const hex = id.toString(16)
  return `If it is permanently lost, run "quorate member remove ${hex}" and ${ADD_MEMBER}. ${see('Replace or move a member')}`
}
