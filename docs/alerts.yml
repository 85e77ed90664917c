# Alert rules for Prometheus. docs/reference/metrics.md says what each metric means and how members are scraped: one target a member.
# Members sleep when there is nothing to do; a rule that would mistake that for trouble is written so that it does not.
groups:
  - name: quorate
    rules:
      - alert: QuorateMemberDown
        expr: up{job="quorate"} == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can not be scraped"
          description: Neither this member nor its Worker answers. With a majority of the others the cluster goes on.

      - alert: QuorateNoLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is awake and knows no leader"
          description: Writes and linearizable reads are not answered there. Is there a majority of members that reach each other?

      - alert: QuorateLeaderChanges
        # A cluster that has lost its memory leads anew each time it wakes: that is no trouble.
        expr: >-
          increase(etcd_server_leader_changes_seen_total[15m])
          > 4 + 2 * (sum without (why) (increase(quorate_wakes_total[15m])) or 0 * etcd_server_has_leader)
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has seen {{ $value | humanize }} leaders begin in 15 minutes"
          description: A member is cut off and comes back, or is put out again and again. Look for "leader" in the logs.

      - alert: QuorateHeartbeatsLate
        expr: increase(etcd_server_heartbeat_send_failures_total[15m]) > 20
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} leads and sends its heartbeats too late"
          description: The one thread of its object is busy with something else.

      - alert: QuorateProposalsFailing
        expr: increase(etcd_server_proposals_failed_total[15m]) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} told {{ $value | humanize }} writers in 15 minutes that their time was up"
          description: No majority answers in time, or too much waits. Their writes may have been done.

      - alert: QuorateReadsFailing
        expr: increase(etcd_server_read_indexes_failed_total[15m]) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} could not answer {{ $value | humanize }} linearizable reads in 15 minutes"

      - alert: QuorateDatabaseNearQuota
        expr: etcd_mvcc_db_total_size_in_bytes / (etcd_server_quota_backend_bytes > 0) > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}'s database is at {{ $value | humanizePercentage }} of its quota"
          description: Compact, or raise QUORATE_QUOTA_BACKEND_BYTES (an object holds 10 GB). At the quota writes are refused.

      - alert: QuorateNoSpace
        expr: quorate_alarms{alarm="NOSPACE"} > 0
        labels: { severity: critical }
        annotations:
          summary: NOSPACE is raised, and nothing can be written but deletes
          description: Compact, then disarm the alarm by /v3/maintenance/alarm.

      - alert: QuorateCorrupt
        expr: quorate_alarms{alarm="CORRUPT"} > 0
        labels: { severity: critical }
        annotations:
          summary: CORRUPT is raised. Members do not hold the same data, and neither keys nor leases can be written

      - alert: QuorateMemberLostData
        expr: max by (member) (quorate_member_lost_data) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.member }} has lost its data and stays out"
          description: Remove it, then add another (docs/guides/operations.md, Replace).

      - alert: QuoratePeerUnreachable
        expr: quorate_peer_up == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not reached {{ $labels.peer }} for five minutes"

      - alert: QuorateSlowApply
        expr: increase(etcd_server_slow_apply_total[15m]) > 10
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} was slow to apply {{ $value | humanize }} entries in 15 minutes"
          description: Deletes of very many keys take several turns, and what comes after them waits.

      - alert: QuorateSlowCommit
        expr: histogram_quantile(0.99, sum without (on) (rate(quorate_wait_seconds_bucket{on="commit"}[10m]))) > 2
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: One write in a hundred at {{ $labels.instance }} waits {{ $value | humanizeDuration }} for a majority
          description: Compare with the distance between regions (quorate_peer_request_duration_seconds); beyond that, something queues.

      - alert: QuorateLimited
        expr: sum without (at, limit) (increase(quorate_limited_total[15m])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} refuses calls for its limits"

      - alert: QuorateServerErrors
        expr: >-
          sum by (job) (rate(quorate_edge_requests_total{status=~"5.."}[10m]))
          / sum by (job) (rate(quorate_edge_requests_total[10m])) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of all requests are answered by an error of the server"

      - alert: QuorateWatchersSlow
        expr: etcd_debugging_mvcc_slow_watcher_total > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} watches at {{ $labels.instance }} have been behind for 15 minutes"
          description: Their clients read more slowly than keys change.

      - alert: QuorateNeverAsleep
        # Awake for six hours for fewer calls than one a minute. (Who has been scraped for less is not known.)
        expr: >-
          min_over_time(quorate_awake[6h]) == 1 and quorate_awake offset 6h
          and sum without (method) (increase(quorate_calls_total{method!="metrics"}[6h])) < 360
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.instance }} has not slept for six hours, with little to do"
          description: It is billed all the time. Leases of short TTL that are kept alive, or a client that polls, keep it awake.

      - alert: QuorateWakeStorm
        expr: sum without (why) (increase(quorate_wakes_total[1h])) > 600
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.instance }} woke {{ $value | humanize }} times in an hour"
          description: Each time costs a row or more and some seconds of three members. One call every few seconds costs more than a busy cluster.
