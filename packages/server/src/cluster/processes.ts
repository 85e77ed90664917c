/** Maps objects to processes when each member runs in its own process. */

/** The process that serves the cluster's port and hosts all members without their own process. */
export const EDGE = 'edge'

/**
 * Returns the process that hosts `object`, a name of the form `<cluster>/<member>` with an optional
 * generation or ID after a dot. Members with the same name share a process, even across clusters.
 */
export function processFor(object: string, isProcess: (name: string) => boolean): string {
  const member = /\/([^/.]+)/.exec(object)?.[1] ?? ''
  return isProcess(member) ? member : EDGE
}
