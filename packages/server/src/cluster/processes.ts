/** Maps objects to processes when each member runs in its own process. */

/**
 * The name of the process that serves the cluster's port. It also hosts every member that does not
 * have its own process.
 */
export const EDGE = 'edge'

/**
 * Returns the process that hosts `object`. An object name has the form `<cluster>/<member>`,
 * optionally followed by a dot and a generation or ID. Members with the same name share a process,
 * even if they belong to different clusters.
 */
export function processFor(object: string, isProcess: (name: string) => boolean): string {
  const member = /\/([^/.]+)/.exec(object)?.[1] ?? ''
  return isProcess(member) ? member : EDGE
}
