# Alerts for Prometheus. docs/operate/monitoring.md says how to use them, and what to do at each of them.
groups:
  - name: clusterkit
    rules:
      # Users notice these.
      - alert: ClusterKitAllNodesDown
        expr: up{job=~"clusterkit.*"} == 0 unless on (job) up{job=~"clusterkit.*"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} and all other nodes are unreachable'
          runbook: docs/operate/monitoring.md#clusterkitallnodesdown

      - alert: ClusterKitNoLeader
        expr: clusterkit_has_leader == 0 unless ignoring (engine) clusterkit_engine_up == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} knows no leader'
          runbook: docs/operate/monitoring.md#clusterkitnoleader

      # Only a consensus on an outside engine, such as etcd, has the metrics of an engine.
      - alert: ClusterKitEngineStopsWrites
        expr: clusterkit_engine_problem == 1 and ignoring (problem) clusterkit_engine_up == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} cannot write to {{ $labels.engine }}: {{ $labels.problem }}'
          remedy: >-
            {{ if eq $labels.problem "unreachable" }}Start {{ $labels.engine }}, or fix the network and consensus.endpoints.
            {{- else if eq $labels.problem "no_quorum" }}Start the members of {{ $labels.engine }} that are down.
            {{- else if eq $labels.problem "denied" }}Fix the password, the certificate or the permissions in {{ $labels.engine }}.
            {{- else if eq $labels.problem "full" }}Compact and defragment {{ $labels.engine }}, then disarm its alarm.
            {{- else if eq $labels.problem "deleted" "rewound" }}Stop all nodes, and run clusterkit recover on the newest data directory.
            {{- else if eq $labels.problem "foreign" }}Give each cluster its own consensus.prefix.
            {{- else if eq $labels.problem "superseded" "duplicate" }}Stop the node, move its data directory aside, and let it join again.
            {{- else }}Run clusterkit check.{{ end }}
          runbook: docs/operate/monitoring.md#clusterkitenginestopswrites

      - alert: ClusterKitWritesWait
        expr: clusterkit_commits_wait == 1 unless ignoring (engine) clusterkit_engine_up == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} is the leader, but its writes are not committed'
          runbook: docs/operate/monitoring.md#clusterkitwriteswait

      - alert: ClusterKitNodeStalled
        expr: >-
          clusterkit_requests_wait{cause!="leader"} == 1 and ignoring (cause, at_node) clusterkit_stalled == 1
          unless ignoring (cause, at_node, engine) clusterkit_engine_up == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: 'Requests at {{ $labels.instance }} do not complete. Cause: {{ $labels.cause }}{{ with $labels.at_node }} ({{ . }}){{ end }}'
          runbook: docs/operate/monitoring.md#clusterkitnodestalled

      - alert: ClusterKitPartitionsOffline
        expr: clusterkit_partitions_offline > 0 and clusterkit_is_leader == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} partitions have no live owner, as reported by the leader {{ $labels.instance }}'
          runbook: docs/operate/monitoring.md#clusterkitpartitionsoffline

      - alert: ClusterKitGroupWithoutWorker
        expr: >-
          clusterkit_group_partitions_without_worker - clusterkit_group_partitions_reserved > 0
          unless clusterkit_group_idle == 1
          and ignoring (group) clusterkit_is_leader == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} partitions of the group {{ $labels.group }} have no worker, as reported by the leader {{ $labels.instance }}'
          runbook: docs/operate/monitoring.md#clusterkitgroupwithoutworker

      - alert: ClusterKitGroupFailing
        expr: >-
          clusterkit_group_partitions_failing > 0
          unless clusterkit_group_idle == 1
          and ignoring (group) clusterkit_is_leader == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} partitions of the group {{ $labels.group }} keep failing, as reported by the leader {{ $labels.instance }}'
          runbook: docs/operate/monitoring.md#clusterkitgroupfailing

      - alert: ClusterKitDiskFull
        expr: clusterkit_store_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The disk of {{ $labels.instance }} is full'
          runbook: docs/operate/monitoring.md#clusterkitdiskfull

      - alert: ClusterKitCertificateEnded
        expr: clusterkit_certificate_seconds_left <= 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The {{ $labels.kind }} of the {{ $labels.port }} port of {{ $labels.instance }} has expired'
          runbook: docs/operate/monitoring.md#clusterkitcertificateended

      # These can wait for the working day.
      - alert: ClusterKitNodeDown
        expr: up{job=~"clusterkit.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} is unreachable'
          runbook: docs/operate/monitoring.md#clusterkitnodedown

      - alert: ClusterKitNodeNotReady
        expr: >-
          clusterkit_ready == 0 and clusterkit_has_leader == 1
          and clusterkit_partitions_offline == 0 and clusterkit_store_full == 0
          unless ignoring (engine) clusterkit_engine_up == 0 unless clusterkit_stalled == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} serves no clients'
          runbook: docs/operate/monitoring.md#clusterkitnodenotready

      - alert: ClusterKitNodeRestarts
        expr: resets(clusterkit_uptime_seconds[30m]) > 2
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has restarted {{ $value }} times in 30 minutes'
          runbook: docs/operate/monitoring.md#clusterkitnoderestarts

      - alert: ClusterKitLeaderChanges
        expr: changes(clusterkit_term[15m]) > 3 and clusterkit_is_leader == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} elections in 15 minutes; {{ $labels.instance }} is now the leader'
          runbook: docs/operate/monitoring.md#clusterkitleaderchanges

      - alert: ClusterKitCopiesMissing
        expr: clusterkit_partitions_under_replicated > 0 and clusterkit_is_leader == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} partitions have too few live owners, as reported by the leader {{ $labels.instance }}'
          runbook: docs/operate/monitoring.md#clusterkitcopiesmissing

      - alert: ClusterKitCopyStuck
        expr: >-
          clusterkit_partitions_copying > 0 and changes(clusterkit_partitions_copying[5m]) == 0
          and clusterkit_is_leader == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} partitions wait for an owner to copy them, as reported by the leader {{ $labels.instance }}'
          runbook: docs/operate/monitoring.md#clusterkitcopystuck

      - alert: ClusterKitStoreFailed
        expr: clusterkit_stores_failed > 0 and clusterkit_is_leader == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} application stores have failed, as reported by the leader {{ $labels.instance }}'
          runbook: docs/operate/monitoring.md#clusterkitstorefailed

      - alert: ClusterKitDataMissing
        expr: clusterkit_partitions_unproven > 0 and clusterkit_is_leader == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'Owners of {{ $value }} partitions may lack data, as reported by the leader {{ $labels.instance }}'
          runbook: docs/operate/monitoring.md#clusterkitdatamissing

      - alert: ClusterKitDiskAlmostFull
        expr: clusterkit_disk_free_bytes / clusterkit_disk_size_bytes < 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} left'
          runbook: docs/operate/monitoring.md#clusterkitdiskalmostfull

      - alert: ClusterKitEngineWarning
        expr: clusterkit_engine_problem == 1 and ignoring (problem) clusterkit_engine_up == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} warns of {{ $labels.engine }}: {{ $labels.problem }}'
          remedy: >-
            {{ if eq $labels.problem "nearly_full" }}Compact and defragment {{ $labels.engine }}, or raise its quota.
            {{- else }}Run clusterkit check.{{ end }}
          runbook: docs/operate/monitoring.md#clusterkitenginewarning

      - alert: ClusterKitDiskSlow
        expr: >-
          histogram_quantile(0.99, sum without (plugin, exported_instance) (rate(clusterkit_store_commit_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The p99 commit latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}'
          runbook: docs/operate/monitoring.md#clusterkitdiskslow

      - alert: ClusterKitLogGrows
        expr: clusterkit_log_entries > 100000 unless clusterkit_log_entries < clusterkit_value_bytes / 671  # so many for each 64 MiB
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has {{ $value }} log entries since its last snapshot'
          runbook: docs/operate/monitoring.md#clusterkitloggrows

      - alert: ClusterKitQuotaAlmostUsed
        expr: clusterkit_value_bytes / clusterkit_value_quota_bytes > 0.8 and clusterkit_is_leader == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The key-value store uses {{ $value | humanizePercentage }} of its quota, as reported by the leader {{ $labels.instance }}'
          runbook: docs/operate/monitoring.md#clusterkitquotaalmostused

      - alert: ClusterKitOtherQuotaAlmostUsed
        expr: >-
          (clusterkit_quota_used_bytes / clusterkit_quota_bytes > 0.8 or clusterkit_records / clusterkit_records_limit > 0.8)
          and ignoring (of) clusterkit_is_leader == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The {{ $labels.of }} take {{ $value | humanizePercentage }} of their quota, as reported by the leader {{ $labels.instance }}'
          runbook: docs/operate/monitoring.md#clusterkitotherquotaalmostused

      - alert: ClusterKitSinkBehind
        expr: >-
          clusterkit_sink_lag_events > 1000
          or (clusterkit_sink_lag_events > 0 and increase(clusterkit_sink_delivered_total[10m]) == 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} events wait for the sink {{ $labels.sink }} of {{ $labels.instance }}'
          runbook: docs/operate/monitoring.md#clusterkitsinkbehind

      - alert: ClusterKitSinkDown
        expr: clusterkit_sink_down == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The sink {{ $labels.sink }} of {{ $labels.instance }} is down'
          runbook: docs/operate/monitoring.md#clusterkitsinkdown

      - alert: ClusterKitSinkNotRun
        expr: max by (job, sink) (clusterkit_sink_standby) == 1 unless max by (job, sink) (clusterkit_sink_active) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'No node runs the sink {{ $labels.sink }}'
          runbook: docs/operate/monitoring.md#clusterkitsinknotrun

      # A gap right after a start precedes the first scrape, and increase() would miss it.
      - alert: ClusterKitEventsLost
        expr: >-
          increase(clusterkit_sink_gaps_total[1h]) > 0
          or (clusterkit_sink_gaps_total > 0 unless clusterkit_sink_gaps_total offset 1h)
          or increase(clusterkit_sink_backlog_drops_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: 'The sink {{ $labels.sink }} of {{ $labels.instance }} has lost events'
          runbook: docs/operate/monitoring.md#clusterkiteventslost

      - alert: ClusterKitEventsGivenUp
        expr: increase(clusterkit_sink_dead_letters_total[1h]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The sink {{ $labels.sink }} of {{ $labels.instance }} has dead-lettered or dropped events'
          runbook: docs/operate/monitoring.md#clusterkiteventsgivenup

      - alert: ClusterKitConnectionsRefused
        expr: increase(clusterkit_http_refused_connections_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} refuses connections'
          runbook: docs/operate/monitoring.md#clusterkitconnectionsrefused

      # Fires in the last 20 % of the validity period, at most 30 days. This alert and the next keep firing after expiry.
      - alert: ClusterKitCertificateEnds
        expr: clusterkit_certificate_seconds_left < clamp_max(clusterkit_certificate_lifetime_seconds / 5, 30 * 86400)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The {{ $labels.kind }} of the {{ $labels.port }} port of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}'
          runbook: docs/operate/monitoring.md#clusterkitcertificateends

      - alert: ClusterKitAdminTokenEnds
        expr: clusterkit_admin_token_seconds_left < 14 * 86400 and clusterkit_is_leader == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The last token with the permission admin=write expires in {{ $value | humanizeDuration }}, as reported by the leader {{ $labels.instance }}'
          runbook: docs/operate/monitoring.md#clusterkitadmintokenends

      - alert: ClusterKitClockWrong
        expr: abs(clusterkit_clock_seconds - timestamp(clusterkit_clock_seconds)) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The clock of {{ $labels.instance }} is {{ $value | humanizeDuration }} off'
          runbook: docs/operate/monitoring.md#clusterkitclockwrong
