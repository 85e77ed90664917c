/** The responses of the admin API that both the CLI and the dashboard read. */

export interface Cluster {
  readonly name: string
  readonly state: string
  readonly jurisdiction?: string
  readonly members?: readonly { readonly name: string; readonly region?: string }[]
}

export interface ClusterList {
  readonly clusters: readonly Cluster[]
}

export interface BackupResult {
  readonly key: string
  readonly created: boolean
  readonly revision: string
  readonly removed: readonly string[]
}

export interface BackupList {
  readonly backups: readonly string[]
  readonly admin_backups?: readonly string[]
}
