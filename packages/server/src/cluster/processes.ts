/** Maps objects to processes when each member runs in its own process. */

/**
 * The name of the process that serves the cluster's port. It also hosts every member that does not
 * have its own process.
 */
export const EDGE = 'edge'

/**
 * The additional edge processes of strict mode, which share the requests to the cluster's port with
 * {@link EDGE}. A member's name cannot contain a dot, so they never host an object.
 */
export const EXTRA_EDGES: readonly string[] = ['edge.2', 'edge.3']

/** Returns the name under which an additional edge process serves the API to {@link EDGE}. */
export function apiOf(edge: string): string {
  return `${edge}.api`
}

/** The starter's socket for fault commands, in the `run` folder of the data directory. */
export const FAULTS_SOCKET = 'faults.sock'

/**
 * Returns the process that hosts `object`. An object name has the form `<cluster>/<member>`,
 * optionally followed by a dot and a generation or ID. Members with the same name share a process,
 * even if they belong to different clusters.
 */
export function processFor(object: string, isProcess: (name: string) => boolean): string {
  const member = /\/([^/.]+)/.exec(object)?.[1] ?? ''
  return isProcess(member) ? member : EDGE
}
