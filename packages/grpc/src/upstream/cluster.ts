import type { Client } from '../client.ts'
import { etcd } from '../generated/etcd.js'
import { RPCS } from '../generated/rpcs.ts'
import { Attempts } from './attempts.ts'
import { LeaderMonitors } from './leader-monitor.ts'
import type { Link } from './link.ts'
import { SessionLost } from './session.ts'
import { SessionPool } from './session-pool.ts'

/**
 * The proxy keeps two separate sets of connections to its cluster. `forwarded` is for calls that a
 * reverse proxy forwarded from another machine, and `direct` is for all other calls. They cannot
 * share sessions, because a cluster without authentication may reject forwarded calls.
 */
export interface Clusters {
  readonly direct: Cluster
  readonly forwarded: Cluster
}

/** The proxy's connections to the cluster. */
export class Cluster {
  readonly link: Link
  readonly sessions: SessionPool
  readonly leaderMonitors: LeaderMonitors

  constructor(link: Link) {
    this.link = link
    this.sessions = new SessionPool(link)
    this.leaderMonitors = new LeaderMonitors(link)
  }

  /**
   * Reports whether authentication is enabled. If the cluster rejects the anonymous status call,
   * authentication is assumed to be enabled.
   */
  async isAuthEnabled(client: Client, signal: AbortSignal): Promise<boolean> {
    const caller = { client, token: '', signal }
    for (const attempts = new Attempts(); ; ) {
      try {
        const call = await this.sessions.start({ method: RPCS.AuthStatus.id }, caller, attempts)
        const response = await call.receive()
        return response !== null && etcd.AuthStatusResponse.decode(response).enabled === true
      } catch (error) {
        if (!(error instanceof SessionLost)) return true
        try {
          await attempts.onSessionLost(error, signal, this.sessions.retryBudget)
        } catch {
          return true
        }
      }
    }
  }

  close(): void {
    this.sessions.close()
    this.link.close()
  }
}
