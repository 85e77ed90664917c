/** A system under test. It must serve etcd's JSON API. */
export interface Target {
  readonly name: string
  /** The ports that connections are spread over. */
  readonly ports: readonly number[]
  /** Returns the current PIDs of the target's processes. */
  pids(): number[]
  stop(): Promise<void>
}
