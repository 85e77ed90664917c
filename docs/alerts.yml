# Prometheus alert rules. They expect one scrape target per member, as in docs/reference/metrics.md.
# An idle cluster sleeps, and these rules are written not to treat that as a failure.
groups:
  - name: quorate
    rules:
      - alert: QuorateMemberDown
        expr: up{job="quorate"} == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: The member or the Worker is not responding. The cluster stays available as long as a majority of members is up.

      - alert: QuorateNoLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is awake and has no leader"
          description: This member cannot serve writes or linearizable reads. Check that a majority of members can reach each other.

      - alert: QuorateLeaderChanges
        # An evicted cluster starts a new term each time it wakes, so the threshold grows with wakes.
        expr: >-
          increase(etcd_server_leader_changes_seen_total[15m])
          > 4 + 2 * (sum without (reason) (increase(quorate_wakes_total[15m])) or 0 * etcd_server_has_leader)
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has seen {{ $value | humanize }} leader changes in 15 minutes"
          description: A member may be repeatedly disconnected or evicted. Search the logs for "leader" events.

      - alert: QuorateHeartbeatsLate
        # Rarely fires on Cloudflare, where the clock does not advance while code runs.
        expr: increase(etcd_server_heartbeat_send_failures_total[15m]) > 20
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is the leader and is sending heartbeats late"
          description: Other work is blocking the Durable Object's thread.

      - alert: QuorateProposalsFailing
        expr: increase(etcd_server_proposals_failed_total[15m]) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanize }} writes timed out at {{ $labels.instance }} in 15 minutes"
          description: The quorum is slow or the cluster is overloaded. These writes may still have been applied.

      - alert: QuorateReadsFailing
        expr: increase(etcd_server_read_indexes_failed_total[15m]) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanize }} linearizable reads timed out at {{ $labels.instance }} in 15 minutes"

      - alert: QuorateDatabaseNearQuota
        expr: etcd_mvcc_db_total_size_in_bytes / (etcd_server_quota_backend_bytes > 0) > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}'s database is at {{ $value | humanizePercentage }} of its quota"
          description: Writes are rejected at the quota. Compact the history, or raise QUORATE_QUOTA_BACKEND_BYTES (a Durable Object holds 10 GB).

      - alert: QuorateNoSpace
        expr: quorate_alarms{alarm="NOSPACE"} > 0
        labels: { severity: critical }
        annotations:
          summary: "A NOSPACE alarm is active, and writes that add data are rejected"
          description: Free some space, then run "quorate alarm disarm". See "Clear a NOSPACE alarm" in docs/guides/operations.md.

      - alert: QuorateSafeMode
        expr: quorate_safe_mode_index > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is in safe mode because it cannot apply log entry {{ $value }}"
          description: Run "quorate doctor" as root. Save a snapshot, then deploy a fix or roll back. See "Recover from safe mode" in docs/guides/operations.md.

      - alert: QuorateCorrupt
        expr: quorate_alarms{alarm="CORRUPT"} > 0
        labels: { severity: critical }
        annotations:
          summary: "A CORRUPT alarm is active because the members' data differs, and changes to keys and leases are rejected"
          description: Run "quorate doctor" to see which member differs. See "Repair a corrupt member" in docs/guides/operations.md.

      - alert: QuorateMemberLostData
        expr: max by (member) (quorate_member_lost_data) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.member }} has lost its data and cannot rejoin the cluster"
          description: Remove the member, then add a new one. See "Replace or move a member" in docs/guides/operations.md.

      - alert: QuoratePeerUnreachable
        expr: quorate_peer_up == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has been unable to reach {{ $labels.peer }} for five minutes"

      - alert: QuorateSlowApply
        # Rarely fires on Cloudflare, where the clock does not advance while code runs.
        expr: increase(etcd_server_slow_apply_total[15m]) > 10
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} was slow to apply {{ $value | humanize }} entries in 15 minutes"
          description: Large deletes delay the writes behind them. Delete in smaller batches.

      - alert: QuorateSlowCommit
        expr: histogram_quantile(0.99, sum without (on) (rate(quorate_wait_seconds_bucket{on="commit"}[10m]))) > 2
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The 99th percentile commit latency at {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: Compare it with quorate_peer_request_duration_seconds. A large difference means that writes are queuing.

      - alert: QuorateLimited
        expr: sum without (at, limit) (increase(quorate_limited_total[15m])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is rejecting requests because of overload, rate limits or the quota"

      - alert: QuorateServerErrors
        expr: >-
          sum by (job) (rate(quorate_edge_requests_total{status=~"5.."}[10m]))
          / sum by (job) (rate(quorate_edge_requests_total[10m])) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of requests are failing with a 5xx status"

      - alert: QuorateWatchersSlow
        expr: etcd_debugging_mvcc_slow_watcher_total > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} watches at {{ $labels.instance }} have been lagging for 15 minutes"
          description: Their clients read events more slowly than the keys change.

      - alert: QuorateNeverAsleep
        # Awake for six hours with under one call per minute. Requires six hours of scraped data.
        expr: >-
          min_over_time(quorate_awake[6h]) == 1 and quorate_awake offset 6h
          and sum without (method) (increase(quorate_calls_total{method!="metrics"}[6h])) < 360
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.instance }} has been awake for six hours despite little traffic"
          description: The member is billed while it is awake. Look for short lease TTLs or a client that polls.

      - alert: QuorateWakeStorm
        expr: sum without (reason) (increase(quorate_wakes_total[1h])) > 600
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.instance }} woke {{ $value | humanize }} times in an hour"
          description: Each wake is billed for rows and duration on all members. Batch requests, or replace polling with watches.
