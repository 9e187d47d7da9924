# Each alert fires for the node "bad", and not for the node "good".
rule_files: [../../packaging/monitoring/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="clusterkit", instance="bad"}', values: '0x10'}
    alert_rule_test:
      - alertname: ClusterKitAllNodesDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, job: clusterkit}
            exp_annotations:
              summary: bad and all other nodes are unreachable
              runbook: docs/operate/monitoring.md#clusterkitallnodesdown

  - interval: 1m
    input_series:
      - {series: 'clusterkit_has_leader{instance="bad"}', values: '0x10'}
      - {series: 'clusterkit_has_leader{instance="good"}', values: '1x10'}
    alert_rule_test:
      - alertname: ClusterKitNoLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations:
              summary: bad knows no leader
              runbook: docs/operate/monitoring.md#clusterkitnoleader

  - interval: 1m
    input_series:
      - {series: 'clusterkit_commits_wait{instance="bad"}', values: '1x10'}
      - {series: 'clusterkit_commits_wait{instance="good"}', values: '0x10'}
    alert_rule_test:
      - alertname: ClusterKitWritesWait
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations:
              summary: bad is the leader, but its writes are not committed
              runbook: docs/operate/monitoring.md#clusterkitwriteswait

  # A missing leader, a problem that the engine reports and a full disk have alerts of their own.
  - interval: 1m
    input_series:
      - {series: 'clusterkit_stalled{instance="bad"}', values: '1x10'}
      - {series: 'clusterkit_requests_wait{instance="bad", cause="disk", at_node="n2"}', values: '1x10'}
      - {series: 'clusterkit_ready{instance="bad"}', values: '0x10'}
      - {series: 'clusterkit_has_leader{instance="bad"}', values: '1x10'}
      - {series: 'clusterkit_partitions_offline{instance="bad"}', values: '0x10'}
      - {series: 'clusterkit_store_full{instance="bad"}', values: '0x10'}
      - {series: 'clusterkit_stalled{instance="good"}', values: '0x10'}
      - {series: 'clusterkit_stalled{instance="leaderless"}', values: '1x10'}
      - {series: 'clusterkit_requests_wait{instance="leaderless", cause="leader"}', values: '1x10'}
      - {series: 'clusterkit_stalled{instance="without-engine"}', values: '1x10'}
      - {series: 'clusterkit_requests_wait{instance="without-engine", cause="engine"}', values: '1x10'}
      - {series: 'clusterkit_engine_up{instance="without-engine", engine="etcd"}', values: '0x10'}
      - {series: 'clusterkit_stalled{instance="full"}', values: '0x10'}
      - {series: 'clusterkit_requests_wait{instance="full", cause="full_disk", at_node="n3"}', values: '1x10'}
    alert_rule_test:
      - alertname: ClusterKitNodeStalled
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, cause: disk, at_node: n2}
            exp_annotations:
              summary: 'Requests at bad do not complete. Cause: disk (n2)'
              runbook: docs/operate/monitoring.md#clusterkitnodestalled
      - {alertname: ClusterKitNodeNotReady, eval_time: 10m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'clusterkit_is_leader{instance="bad"}', values: '1x10'}
      - {series: 'clusterkit_group_partitions_without_worker{instance="bad", group="mail"}', values: '4x10'}
      - {series: 'clusterkit_group_partitions_reserved{instance="bad", group="mail"}', values: '1x10'}
      - {series: 'clusterkit_group_partitions_without_worker{instance="bad", group="within-grace"}', values: '2x10'}
      - {series: 'clusterkit_group_partitions_reserved{instance="bad", group="within-grace"}', values: '2x10'}
      - {series: 'clusterkit_group_partitions_without_worker{instance="bad", group="handed-over"}', values: '0x3 2 2 0x5'}
      - {series: 'clusterkit_group_partitions_reserved{instance="bad", group="handed-over"}', values: '0x10'}
      - {series: 'clusterkit_is_leader{instance="follower"}', values: '0x10'}
      - {series: 'clusterkit_group_partitions_without_worker{instance="follower", group="mail"}', values: '4x10'}
      - {series: 'clusterkit_group_partitions_reserved{instance="follower", group="mail"}', values: '1x10'}
      - {series: 'clusterkit_group_partitions_without_worker{instance="bad", group="paused"}', values: '2x10'}
      - {series: 'clusterkit_group_partitions_reserved{instance="bad", group="paused"}', values: '0x10'}
      - {series: 'clusterkit_group_idle{instance="bad", group="paused"}', values: '1x10'}
      - {series: 'clusterkit_group_partitions_failing{instance="bad", group="mail"}', values: '2x10'}
    alert_rule_test:
      - alertname: ClusterKitGroupFailing
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, group: mail}
            exp_annotations:
              summary: 2 partitions of the group mail keep failing, as reported by the leader bad
              runbook: docs/operate/monitoring.md#clusterkitgroupfailing
      - alertname: ClusterKitGroupWithoutWorker
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, group: mail}
            exp_annotations:
              summary: 3 partitions of the group mail have no worker, as reported by the leader bad
              runbook: docs/operate/monitoring.md#clusterkitgroupwithoutworker

  - interval: 1m
    input_series:
      - {series: 'clusterkit_partitions_offline{instance="bad"}', values: '7x10'}
      - {series: 'clusterkit_is_leader{instance="bad"}', values: '1x60'}
      - {series: 'clusterkit_partitions_offline{instance="good"}', values: '0x10'}
      - {series: 'clusterkit_is_leader{instance="good"}', values: '1x60'}
    alert_rule_test:
      - alertname: ClusterKitPartitionsOffline
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations:
              summary: 7 partitions have no live owner, as reported by the leader bad
              runbook: docs/operate/monitoring.md#clusterkitpartitionsoffline

  - interval: 1m
    input_series:
      - {series: 'clusterkit_store_full{instance="bad"}', values: '1x10'}
      - {series: 'clusterkit_store_full{instance="good"}', values: '0x10'}
    alert_rule_test:
      - alertname: ClusterKitDiskFull
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations:
              summary: The disk of bad is full
              runbook: docs/operate/monitoring.md#clusterkitdiskfull

  - interval: 1m
    input_series:
      - {series: 'up{job="clusterkit", instance="bad"}', values: '0x10'}
      - {series: 'up{job="clusterkit", instance="good"}', values: '1x10'}
    alert_rule_test:
      - alertname: ClusterKitNodeDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, job: clusterkit}
            exp_annotations:
              summary: bad is unreachable
              runbook: docs/operate/monitoring.md#clusterkitnodedown
      - {alertname: ClusterKitAllNodesDown, eval_time: 5m}

  - interval: 1m
    input_series:
      - {series: 'clusterkit_ready{instance="bad"}', values: '0x10'}
      - {series: 'clusterkit_has_leader{instance="bad"}', values: '1x10'}
      - {series: 'clusterkit_partitions_offline{instance="bad"}', values: '0x10'}
      - {series: 'clusterkit_store_full{instance="bad"}', values: '0x10'}
      - {series: 'clusterkit_ready{instance="good"}', values: '1x10'}
      - {series: 'clusterkit_has_leader{instance="good"}', values: '1x10'}
      - {series: 'clusterkit_partitions_offline{instance="good"}', values: '0x10'}
      - {series: 'clusterkit_store_full{instance="good"}', values: '0x10'}
    alert_rule_test:
      - alertname: ClusterKitNodeNotReady
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: bad serves no clients
              runbook: docs/operate/monitoring.md#clusterkitnodenotready

  - interval: 1m
    input_series:
      - {series: 'clusterkit_uptime_seconds{instance="bad"}', values: '100 5 5 4 3x20'}
      - {series: 'clusterkit_uptime_seconds{instance="good"}', values: '0+60x30'}
    alert_rule_test:
      - alertname: ClusterKitNodeRestarts
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: bad has restarted 3 times in 30 minutes
              runbook: docs/operate/monitoring.md#clusterkitnoderestarts

  - interval: 1m
    input_series:
      - {series: 'clusterkit_term{instance="bad"}', values: '1+1x10'}
      - {series: 'clusterkit_is_leader{instance="bad"}', values: '1x60'}
      - {series: 'clusterkit_term{instance="good"}', values: '1 2x10'}
      - {series: 'clusterkit_is_leader{instance="good"}', values: '1x60'}
    alert_rule_test:
      - alertname: ClusterKitLeaderChanges
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: 10 elections in 15 minutes; bad is now the leader
              runbook: docs/operate/monitoring.md#clusterkitleaderchanges

  - interval: 1m
    input_series:
      - {series: 'clusterkit_partitions_under_replicated{instance="bad"}', values: '7x30'}
      - {series: 'clusterkit_is_leader{instance="bad"}', values: '1x60'}
      - {series: 'clusterkit_partitions_under_replicated{instance="good"}', values: '7x5 0x25'}
      - {series: 'clusterkit_is_leader{instance="good"}', values: '1x60'}
    alert_rule_test:
      - alertname: ClusterKitCopiesMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: 7 partitions have too few live owners, as reported by the leader bad
              runbook: docs/operate/monitoring.md#clusterkitcopiesmissing

  - interval: 1m
    input_series:
      - {series: 'clusterkit_partitions_copying{instance="bad"}', values: '7x60'}
      - {series: 'clusterkit_is_leader{instance="bad"}', values: '1x60'}
      - {series: 'clusterkit_partitions_copying{instance="good"}', values: '60-1x60'}
      - {series: 'clusterkit_is_leader{instance="good"}', values: '1x60'}
    alert_rule_test:
      - alertname: ClusterKitCopyStuck
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: 7 partitions wait for an owner to copy them, as reported by the leader bad
              runbook: docs/operate/monitoring.md#clusterkitcopystuck

  - interval: 1m
    input_series:
      - {series: 'clusterkit_stores_failed{instance="bad"}', values: '2x10'}
      - {series: 'clusterkit_is_leader{instance="bad"}', values: '1x60'}
      - {series: 'clusterkit_stores_failed{instance="good"}', values: '0x10'}
      - {series: 'clusterkit_is_leader{instance="good"}', values: '1x60'}
    alert_rule_test:
      - alertname: ClusterKitStoreFailed
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: 2 application stores have failed, as reported by the leader bad
              runbook: docs/operate/monitoring.md#clusterkitstorefailed

  - interval: 1m
    input_series:
      - {series: 'clusterkit_partitions_unproven{instance="bad"}', values: '7x10'}
      - {series: 'clusterkit_is_leader{instance="bad"}', values: '1x60'}
      - {series: 'clusterkit_partitions_unproven{instance="good"}', values: '0x10'}
      - {series: 'clusterkit_is_leader{instance="good"}', values: '1x60'}
    alert_rule_test:
      - alertname: ClusterKitDataMissing
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: Owners of 7 partitions may lack data, as reported by the leader bad
              runbook: docs/operate/monitoring.md#clusterkitdatamissing

  - interval: 1m
    input_series:
      - {series: 'clusterkit_disk_free_bytes{instance="bad"}', values: '5x20'}
      - {series: 'clusterkit_disk_size_bytes{instance="bad"}', values: '100x20'}
      - {series: 'clusterkit_disk_free_bytes{instance="good"}', values: '50x20'}
      - {series: 'clusterkit_disk_size_bytes{instance="good"}', values: '100x20'}
    alert_rule_test:
      - alertname: ClusterKitDiskAlmostFull
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: The disk of bad has 5% left
              runbook: docs/operate/monitoring.md#clusterkitdiskalmostfull

  - interval: 1m
    input_series:
      - {series: 'clusterkit_store_commit_seconds_bucket{instance="bad", exported_instance="store", plugin="sqlite", le="0.1"}', values: '0x20'}
      - {series: 'clusterkit_store_commit_seconds_bucket{instance="bad", exported_instance="store", plugin="sqlite", le="0.25"}', values: '0+100x20'}
      - {series: 'clusterkit_store_commit_seconds_bucket{instance="bad", exported_instance="store", plugin="sqlite", le="+Inf"}', values: '0+100x20'}
      - {series: 'clusterkit_store_commit_seconds_bucket{instance="good", le="0.1"}', values: '0+100x20'}
      - {series: 'clusterkit_store_commit_seconds_bucket{instance="good", le="0.25"}', values: '0+100x20'}
      - {series: 'clusterkit_store_commit_seconds_bucket{instance="good", le="+Inf"}', values: '0+100x20'}
    alert_rule_test:
      - alertname: ClusterKitDiskSlow
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: The p99 commit latency on bad is 248.5ms
              runbook: docs/operate/monitoring.md#clusterkitdiskslow

  - interval: 1m
    input_series:
      - {series: 'clusterkit_log_entries{instance="bad"}', values: '200000x20'}
      - {series: 'clusterkit_log_entries{instance="good"}', values: '9000x20'}
      - {series: 'clusterkit_log_entries{instance="large"}', values: '200000x20'}
      - {series: 'clusterkit_value_bytes{instance="large"}', values: '600000000x20'}
    alert_rule_test:
      - alertname: ClusterKitLogGrows
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: bad has 200000 log entries since its last snapshot
              runbook: docs/operate/monitoring.md#clusterkitloggrows

  - interval: 1m
    input_series:
      - {series: 'clusterkit_value_bytes{instance="bad"}', values: '90x20'}
      - {series: 'clusterkit_value_quota_bytes{instance="bad"}', values: '100x20'}
      - {series: 'clusterkit_is_leader{instance="bad"}', values: '1x60'}
      - {series: 'clusterkit_value_bytes{instance="good"}', values: '50x20'}
      - {series: 'clusterkit_value_quota_bytes{instance="good"}', values: '100x20'}
      - {series: 'clusterkit_is_leader{instance="good"}', values: '1x60'}
    alert_rule_test:
      - alertname: ClusterKitQuotaAlmostUsed
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: The key-value store uses 90% of its quota, as reported by the leader bad
              runbook: docs/operate/monitoring.md#clusterkitquotaalmostused

  - interval: 1m
    input_series:
      - {series: 'clusterkit_quota_used_bytes{instance="bad", of="services"}', values: '90x20'}
      - {series: 'clusterkit_quota_bytes{instance="bad", of="services"}', values: '100x20'}
      - {series: 'clusterkit_quota_used_bytes{instance="bad", of="locks"}', values: '50x20'}
      - {series: 'clusterkit_quota_bytes{instance="bad", of="locks"}', values: '100x20'}
      - {series: 'clusterkit_quota_used_bytes{instance="bad", of="sessions"}', values: '30x20'}
      - {series: 'clusterkit_quota_bytes{instance="bad", of="sessions"}', values: '100x20'}
      - {series: 'clusterkit_records{instance="bad", of="sessions"}', values: '8500x20'}
      - {series: 'clusterkit_records_limit{instance="bad", of="sessions"}', values: '10000x20'}
      - {series: 'clusterkit_records{instance="bad", of="groups"}', values: '800x20'}
      - {series: 'clusterkit_records_limit{instance="bad", of="groups"}', values: '1000x20'}
      - {series: 'clusterkit_is_leader{instance="bad"}', values: '1x60'}
      - {series: 'clusterkit_quota_used_bytes{instance="good", of="services"}', values: '90x20'}
      - {series: 'clusterkit_quota_bytes{instance="good", of="services"}', values: '100x20'}
      - {series: 'clusterkit_is_leader{instance="good"}', values: '0x60'}
    alert_rule_test:
      - alertname: ClusterKitOtherQuotaAlmostUsed
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, of: services}
            exp_annotations:
              summary: The services take 90% of their quota, as reported by the leader bad
              runbook: docs/operate/monitoring.md#clusterkitotherquotaalmostused
          - exp_labels: {severity: warning, instance: bad, of: sessions}
            exp_annotations:
              summary: The sessions take 85% of their quota, as reported by the leader bad
              runbook: docs/operate/monitoring.md#clusterkitotherquotaalmostused

  - interval: 1m
    input_series:
      - {series: 'clusterkit_sink_lag_events{instance="bad", sink="audit"}', values: '3x20'}
      - {series: 'clusterkit_sink_delivered_total{instance="bad", sink="audit"}', values: '5x20'}
      - {series: 'clusterkit_sink_lag_events{instance="good", sink="audit"}', values: '3x20'}
      - {series: 'clusterkit_sink_delivered_total{instance="good", sink="audit"}', values: '0+10x20'}
    alert_rule_test:
      - alertname: ClusterKitSinkBehind
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, sink: audit}
            exp_annotations:
              summary: 3 events wait for the sink audit of bad
              runbook: docs/operate/monitoring.md#clusterkitsinkbehind

  - interval: 1m
    input_series:
      - {series: 'clusterkit_sink_down{instance="bad", sink="audit"}', values: '1x10'}
      - {series: 'clusterkit_sink_down{instance="good", sink="audit"}', values: '0x7 1x3'}
    alert_rule_test:
      - alertname: ClusterKitSinkDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, sink: audit}
            exp_annotations:
              summary: The sink audit of bad is down
              runbook: docs/operate/monitoring.md#clusterkitsinkdown

  - interval: 1m
    input_series:
      - {series: 'clusterkit_sink_standby{instance="follower", sink="bad"}', values: '1x10'}
      - {series: 'clusterkit_sink_active{instance="follower", sink="bad"}', values: '0x10'}
      - {series: 'clusterkit_sink_standby{instance="follower", sink="good"}', values: '1x10'}
      - {series: 'clusterkit_sink_active{instance="leader", sink="good"}', values: '1x10'}
      - {series: 'clusterkit_sink_gaps_total{instance="bad", sink="audit"}', values: '1x10'}
      - {series: 'clusterkit_sink_gaps_total{instance="good", sink="audit"}', values: '0x10'}
      - {series: 'clusterkit_sink_backlog_drops_total{instance="full", sink="audit"}', values: '0x5 1x5'}
    alert_rule_test:
      - alertname: ClusterKitSinkNotRun
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, sink: bad}
            exp_annotations:
              summary: No node runs the sink bad
              runbook: docs/operate/monitoring.md#clusterkitsinknotrun
      - alertname: ClusterKitEventsLost
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, sink: audit}
            exp_annotations:
              summary: The sink audit of bad has lost events
              runbook: docs/operate/monitoring.md#clusterkiteventslost
          - exp_labels: {severity: warning, instance: full, sink: audit}
            exp_annotations:
              summary: The sink audit of full has lost events
              runbook: docs/operate/monitoring.md#clusterkiteventslost

  - interval: 1m
    input_series:
      - {series: 'clusterkit_sink_dead_letters_total{instance="bad", sink="audit"}', values: '0x5 1x10'}
      - {series: 'clusterkit_sink_dead_letters_total{instance="good", sink="audit"}', values: '0x15'}
    alert_rule_test:
      - alertname: ClusterKitEventsGivenUp
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, sink: audit}
            exp_annotations:
              summary: The sink audit of bad has dead-lettered or dropped events
              runbook: docs/operate/monitoring.md#clusterkiteventsgivenup

  - interval: 1m
    input_series:
      - {series: 'clusterkit_http_refused_connections_total{instance="bad"}', values: '0+5x20'}
      - {series: 'clusterkit_http_refused_connections_total{instance="good"}', values: '5x20'}
    alert_rule_test:
      - alertname: ClusterKitConnectionsRefused
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: bad refuses connections
              runbook: docs/operate/monitoring.md#clusterkitconnectionsrefused

  - interval: 1m
    input_series:
      - {series: 'clusterkit_clock_seconds{instance="bad"}', values: '60+60x20'}
      - {series: 'clusterkit_clock_seconds{instance="good"}', values: '0+60x20'}
    alert_rule_test:
      - alertname: ClusterKitClockWrong
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: The clock of bad is 1m 0s off
              runbook: docs/operate/monitoring.md#clusterkitclockwrong

  # Here each bad node is named after its problem, and "warned" has one that lets it write.
  - interval: 1m
    input_series:
      - {series: 'clusterkit_engine_problem{instance="unreachable", engine="etcd", problem="unreachable"}', values: '1x10'}
      - {series: 'clusterkit_engine_up{instance="unreachable", engine="etcd"}', values: '0x10'}
      - {series: 'clusterkit_engine_problem{instance="no_quorum", engine="etcd", problem="no_quorum"}', values: '1x10'}
      - {series: 'clusterkit_engine_up{instance="no_quorum", engine="etcd"}', values: '0x10'}
      - {series: 'clusterkit_engine_problem{instance="denied", engine="etcd", problem="denied"}', values: '1x10'}
      - {series: 'clusterkit_engine_up{instance="denied", engine="etcd"}', values: '0x10'}
      - {series: 'clusterkit_engine_problem{instance="full", engine="etcd", problem="full"}', values: '1x10'}
      - {series: 'clusterkit_engine_up{instance="full", engine="etcd"}', values: '0x10'}
      - {series: 'clusterkit_engine_problem{instance="rewound", engine="etcd", problem="rewound"}', values: '1x10'}
      - {series: 'clusterkit_engine_up{instance="rewound", engine="etcd"}', values: '0x10'}
      - {series: 'clusterkit_engine_problem{instance="foreign", engine="etcd", problem="foreign"}', values: '1x10'}
      - {series: 'clusterkit_engine_up{instance="foreign", engine="etcd"}', values: '0x10'}
      - {series: 'clusterkit_engine_problem{instance="duplicate", engine="etcd", problem="duplicate"}', values: '1x10'}
      - {series: 'clusterkit_engine_up{instance="duplicate", engine="etcd"}', values: '0x10'}
      - {series: 'clusterkit_engine_problem{instance="other", engine="etcd", problem="other"}', values: '1x10'}
      - {series: 'clusterkit_engine_up{instance="other", engine="etcd"}', values: '0x10'}
      - {series: 'clusterkit_engine_problem{instance="warned", engine="etcd", problem="nearly_full"}', values: '1x10'}
      - {series: 'clusterkit_engine_up{instance="warned", engine="etcd"}', values: '1x10'}
      - {series: 'clusterkit_engine_up{instance="good", engine="etcd"}', values: '1x10'}
    alert_rule_test:
      - alertname: ClusterKitEngineStopsWrites
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, instance: unreachable, engine: etcd, problem: unreachable}
            exp_annotations:
              summary: 'unreachable cannot write to etcd: unreachable'
              remedy: Start etcd, or fix the network and consensus.endpoints.
              runbook: docs/operate/monitoring.md#clusterkitenginestopswrites
          - exp_labels: {severity: critical, instance: no_quorum, engine: etcd, problem: no_quorum}
            exp_annotations:
              summary: 'no_quorum cannot write to etcd: no_quorum'
              remedy: Start the members of etcd that are down.
              runbook: docs/operate/monitoring.md#clusterkitenginestopswrites
          - exp_labels: {severity: critical, instance: denied, engine: etcd, problem: denied}
            exp_annotations:
              summary: 'denied cannot write to etcd: denied'
              remedy: Fix the password, the certificate or the permissions in etcd.
              runbook: docs/operate/monitoring.md#clusterkitenginestopswrites
          - exp_labels: {severity: critical, instance: full, engine: etcd, problem: full}
            exp_annotations:
              summary: 'full cannot write to etcd: full'
              remedy: Compact and defragment etcd, then disarm its alarm.
              runbook: docs/operate/monitoring.md#clusterkitenginestopswrites
          - exp_labels: {severity: critical, instance: rewound, engine: etcd, problem: rewound}
            exp_annotations:
              summary: 'rewound cannot write to etcd: rewound'
              remedy: Stop all nodes, and run clusterkit recover on the newest data directory.
              runbook: docs/operate/monitoring.md#clusterkitenginestopswrites
          - exp_labels: {severity: critical, instance: foreign, engine: etcd, problem: foreign}
            exp_annotations:
              summary: 'foreign cannot write to etcd: foreign'
              remedy: Give each cluster its own consensus.prefix.
              runbook: docs/operate/monitoring.md#clusterkitenginestopswrites
          - exp_labels: {severity: critical, instance: duplicate, engine: etcd, problem: duplicate}
            exp_annotations:
              summary: 'duplicate cannot write to etcd: duplicate'
              remedy: Stop the node, move its data directory aside, and let it join again.
              runbook: docs/operate/monitoring.md#clusterkitenginestopswrites
          - exp_labels: {severity: critical, instance: other, engine: etcd, problem: other}
            exp_annotations:
              summary: 'other cannot write to etcd: other'
              remedy: Run clusterkit check.
              runbook: docs/operate/monitoring.md#clusterkitenginestopswrites
      - alertname: ClusterKitEngineWarning
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: warned, engine: etcd, problem: nearly_full}
            exp_annotations:
              summary: 'warned warns of etcd: nearly_full'
              remedy: Compact and defragment etcd, or raise its quota.
              runbook: docs/operate/monitoring.md#clusterkitenginewarning

  - interval: 1m
    input_series:
      - {series: 'clusterkit_certificate_seconds_left{instance="year", port="http", kind="certificate"}', values: '2505600x5'}
      - {series: 'clusterkit_certificate_lifetime_seconds{instance="year", port="http", kind="certificate"}', values: '31536000x5'}
      - {series: 'clusterkit_certificate_seconds_left{instance="year-good", port="http", kind="certificate"}', values: '2678400x5'}
      - {series: 'clusterkit_certificate_lifetime_seconds{instance="year-good", port="http", kind="certificate"}', values: '31536000x5'}
      - {series: 'clusterkit_certificate_seconds_left{instance="day", port="http", kind="authority"}', values: '14400x5'}
      - {series: 'clusterkit_certificate_lifetime_seconds{instance="day", port="http", kind="authority"}', values: '86400x5'}
      - {series: 'clusterkit_certificate_seconds_left{instance="day-good", port="http", kind="certificate"}', values: '21600x5'}
      - {series: 'clusterkit_certificate_lifetime_seconds{instance="day-good", port="http", kind="certificate"}', values: '86400x5'}
      - {series: 'clusterkit_certificate_seconds_left{instance="over", port="transport", kind="certificate"}', values: '-5x5'}
      - {series: 'clusterkit_admin_token_seconds_left{instance="bad"}', values: '86400x5'}
      - {series: 'clusterkit_is_leader{instance="bad"}', values: '1x5'}
      - {series: 'clusterkit_admin_token_seconds_left{instance="follower"}', values: '86400x5'}
      - {series: 'clusterkit_is_leader{instance="follower"}', values: '0x5'}
      - {series: 'clusterkit_admin_token_seconds_left{instance="good"}', values: '1296000x5'}
      - {series: 'clusterkit_is_leader{instance="good"}', values: '1x5'}
    alert_rule_test:
      - alertname: ClusterKitCertificateEnds
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, instance: year, port: http, kind: certificate}
            exp_annotations:
              summary: The certificate of the http port of year expires in 29d 0h 0m 0s
              runbook: docs/operate/monitoring.md#clusterkitcertificateends
          - exp_labels: {severity: warning, instance: day, port: http, kind: authority}
            exp_annotations:
              summary: The authority of the http port of day expires in 4h 0m 0s
              runbook: docs/operate/monitoring.md#clusterkitcertificateends
      - alertname: ClusterKitCertificateEnded
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, instance: over, port: transport, kind: certificate}
            exp_annotations:
              summary: The certificate of the transport port of over has expired
              runbook: docs/operate/monitoring.md#clusterkitcertificateended
      - alertname: ClusterKitAdminTokenEnds
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations:
              summary: The last token with the permission admin=write expires in 1d 0h 0m 0s, as reported by the leader bad
              runbook: docs/operate/monitoring.md#clusterkitadmintokenends

  # What follows from a problem of the engine is no alert of its own.
  - interval: 1m
    input_series:
      - {series: 'clusterkit_engine_up{instance="leaderless", engine="etcd"}', values: '0x10'}
      - {series: 'clusterkit_has_leader{instance="leaderless"}', values: '0x10'}
      - {series: 'clusterkit_engine_up{instance="leader", engine="etcd"}', values: '0x10'}
      - {series: 'clusterkit_has_leader{instance="leader"}', values: '1x10'}
      - {series: 'clusterkit_commits_wait{instance="leader"}', values: '1x10'}
      - {series: 'clusterkit_ready{instance="leader"}', values: '0x10'}
      - {series: 'clusterkit_partitions_offline{instance="leader"}', values: '0x10'}
      - {series: 'clusterkit_store_full{instance="leader"}', values: '0x10'}
    alert_rule_test:
      - {alertname: ClusterKitNoLeader, eval_time: 10m, exp_alerts: []}
      - {alertname: ClusterKitWritesWait, eval_time: 10m, exp_alerts: []}
      - {alertname: ClusterKitNodeNotReady, eval_time: 10m, exp_alerts: []}
