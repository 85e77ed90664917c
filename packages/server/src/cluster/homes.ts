/** In which process an object lives, where members have processes of their own. */

/** The process of the common port, and of all members that have none of their own. */
export const EDGE = 'edge'

/**
 * `object`: as the members call it, `<cluster>/<member>`, with a generation or an id behind a dot.
 * Members of the same name share a process, whatever their cluster.
 */
export function homeOf(object: string, isProcess: (name: string) => boolean): string {
  const member = /\/([^/.]+)/.exec(object)?.[1] ?? ''
  return isProcess(member) ? member : EDGE
}
