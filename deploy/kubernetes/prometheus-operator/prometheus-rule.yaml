# Made by tools/docs/src/write-docs.ts from deploy/prometheus/alerts.yml. Needs the Prometheus operator.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: etcd-ops
  labels:
    app.kubernetes.io/name: etcd-ops
spec:
  groups:
    - name: etcd-ops-problems
      rules:
        - alert: EtcdOpsProblem
          expr: max by (cluster, id, severity) (etcdops_problem) > 0
          for: 3m
          annotations:
            summary: '{{ or $labels.cluster "etcd-ops" }} has the problem {{ $labels.id }}'
            description: Run `etcd-ops status` for an explanation and the command to run next.
            runbook_url: docs/operations/notifications.md#prometheus
    - name: etcd-ops-capture
      rules:
        - alert: EtcdOpsNotCaptured
          expr: |
            max by (cluster) (etcdops_watcher_watching) < 1
            and on (cluster) max by (cluster) (etcdops_next_tick_timestamp_seconds{kind="delta"}) > 0
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: Changes in {{ $labels.cluster }} are not being captured
            description: No watcher has captured changes from {{ $labels.cluster }} for five minutes. New writes are not backed up and exist only in etcd.
            runbook_url: docs/operations/monitoring.md#capture-falls-behind
        - alert: EtcdOpsCaptureLags
          expr: max by (cluster) (etcdops_watcher_lag_seconds) > 60
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The capture of changes in {{ $labels.cluster }} is lagging
            description: The oldest change in {{ $labels.cluster }} that has not been captured yet is {{ $value | humanizeDuration }} old.
            runbook_url: docs/operations/monitoring.md#capture-falls-behind
        - alert: EtcdOpsCaptureHeldBack
          expr: sum by (cluster) (rate(etcdops_watcher_blocked_seconds_total[5m])) > 0.5
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: NATS is slowing down the capture of changes in {{ $labels.cluster }}
            description: The watch on {{ $labels.cluster }} was paused more than half of the time. NATS is slow, or the stream that buffers the changes of this cluster is full.
            runbook_url: docs/operations/monitoring.md#capture-falls-behind
        - alert: EtcdOpsEventStreamFills
          expr: |
            max by (cluster) (etcdops_events_stream_bytes)
            / max by (cluster) (etcdops_events_stream_limit_bytes > 0) > 0.8
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The NATS stream that buffers the changes of {{ $labels.cluster }} is almost full
            description: The stream is {{ $value | humanizePercentage }} full, because changes are not being uploaded, or are not removed after their upload. When the stream is full, new changes are not captured.
            runbook_url: docs/operations/monitoring.md#capture-falls-behind
        - alert: EtcdOpsGap
          expr: time() - max by (cluster) (etcdops_last_start_timestamp_seconds{cause="gap"}) < 3600
          labels:
            severity: critical
          annotations:
            summary: The backups of {{ $labels.cluster }} have a gap
            description: etcd compacted some revisions before they were captured, so those revisions cannot be restored. Backups continue from the next full snapshot. Run `etcd-ops list` to see the gap.
            runbook_url: docs/operations/monitoring.md#capture-falls-behind
        - alert: EtcdOpsFork
          expr: |
            time() - max by (cluster) (
              etcdops_last_start_timestamp_seconds{cause="fork"} unless ignoring (cause) etcdops_timeline_restored == 1
            ) < 3600
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The history of {{ $labels.cluster }} has diverged from its backups
            description: The cluster does not continue from the last backed-up revision, and no restore explains this. It may have restarted empty or from an old disk. Backups continue on a new timeline, and the old timeline can still be restored.
            runbook_url: docs/operations/diverged.md#a-fork-after-a-restore
        - alert: EtcdOpsKeysLost
          expr: time() - max by (cluster, what) (etcdops_last_loss_timestamp_seconds) < 3600
          labels:
            severity: critical
          annotations:
            summary: Most keys of {{ $labels.cluster }} are gone, or its endpoints belong to a different cluster
            description: The latest full snapshot has far fewer keys than the previous one, or comes from a different cluster. The previous state can still be restored. Run `etcd-ops check` to find that state.
            runbook_url: docs/operations/diverged.md#most-keys-are-gone
        - alert: EtcdOpsDeletion
          expr: |
            time() - max by (cluster, what) (etcdops_last_deletion_alarm_timestamp_seconds) < 3600
            unless on (cluster) (etcdops_invariant{id="chain"} unless on (cluster) etcdops_problem{id="deletion"} == 1)
          labels:
            severity: warning
          annotations:
            summary: 'A deletion in {{ $labels.cluster }} may be accidental: {{ $labels.what }}'
            description: A namespace, a CRD, or a large share of the keys of one prefix or kind was deleted. Run `etcd-ops status` to see the deletion and the command that undoes it.
            runbook_url: docs/operations/deleted.md#an-alarm-reports-a-deletion
        - alert: EtcdOpsTwoOwners
          expr: sum by (cluster) (etcdops_watcher_owned) > 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Two watchers are capturing {{ $labels.cluster }}
            description: No data is lost, because NATS accepts the changes from only one watcher, but etcd has the load of two watches. Check for a watcher that cannot reach NATS.
            runbook_url: docs/operations/monitoring.md#capture-falls-behind
    - name: etcd-ops-backups
      rules:
        - alert: EtcdOpsNoDelta
          expr: |
            time() - max by (cluster) (etcdops_last_success_timestamp_seconds{kind=~"full|delta"}) > 900
            and on (cluster) max by (cluster) (etcdops_watcher_captured_revision) > max by (cluster) (etcdops_last_revision)
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: Changes in {{ $labels.cluster }} are not being uploaded
            description: No backup of {{ $labels.cluster }} was uploaded for {{ $value | humanizeDuration }}, although its data has changed. The captured changes are buffered in NATS.
            runbook_url: docs/operations/monitoring.md#backups-stand-still
        - alert: EtcdOpsNoFull
          expr: |
            time() - max by (cluster) (etcdops_last_success_timestamp_seconds{kind="full"}) > 93600
            and on (cluster) max by (cluster) (etcdops_next_tick_timestamp_seconds{kind="full"}) > 0
          for: 30m
          labels:
            severity: critical
          annotations:
            summary: No full snapshot of {{ $labels.cluster }} was taken in the last 26 hours
            description: A restore has to apply all deltas since the last full snapshot, so it takes longer. Run `etcd-ops status` to see why full snapshots fail.
            runbook_url: docs/operations/monitoring.md#backups-stand-still
        - alert: EtcdOpsTaskGivenUp
          expr: |
            max by (cluster, kind) (etcdops_last_failure_timestamp_seconds) > 0
            unless max by (cluster, kind) (etcdops_last_failure_timestamp_seconds) <= max by (cluster, kind) (etcdops_last_success_timestamp_seconds)
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: The last {{ $labels.kind }} task for {{ $labels.cluster }} failed
            description: All attempts of the task failed. `etcd-ops status` and the NATS subjects `etcdops.dead.>` show the error and what to do.
            runbook_url: docs/operations/failures.md#exit-codes-and-failures
        - alert: EtcdOpsRestoreFailed
          expr: sum by (cluster) (increase(etcdops_tasks_total{kind="restore",result="dead"}[1h])) > 0
          labels:
            severity: warning
          annotations:
            summary: A restore of {{ $labels.cluster }} failed
            description: To see the error, run `nats req etcdops.job` with the id of the restore.
            runbook_url: docs/operations/failures.md#exit-codes-and-failures
        - alert: EtcdOpsTasksFail
          expr: sum by (cluster, kind) (increase(etcdops_tasks_total{result="failed"}[15m])) > 3
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.kind }} tasks for {{ $labels.cluster }} keep failing'
            description: The tasks are being retried. Run `etcd-ops status` to see the error and what to do.
            runbook_url: docs/operations/failures.md#exit-codes-and-failures
        - alert: EtcdOpsTickMissed
          expr: time() - max by (cluster, kind) (etcdops_next_tick_timestamp_seconds > 0) > 900
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Scheduled {{ $labels.kind }} tasks for {{ $labels.cluster }} are not being started
            description: A task was due more than fifteen minutes ago, and no scheduler has started it.
            runbook_url: docs/operations/monitoring.md#backups-stand-still
        - alert: EtcdOpsQueueStands
          expr: |
            max by (kind) (etcdops_queue_tasks) > 0
            and on (kind) sum by (kind) (rate(etcdops_tasks_total{result=~"done|unchanged|already-done|dead"}[1h])) == 0
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: No service is processing {{ $labels.kind }} tasks
            description: '{{ $value }} tasks are queued or running, and none has finished in the last hour. Check that the service for these tasks is running and can reach NATS.'
            runbook_url: docs/operations/monitoring.md#backups-stand-still
        - alert: EtcdOpsStoreFails
          expr: sum by (provider, operation) (increase(etcdops_store_failures_total[15m])) > 5
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: 'Requests to the backup store are failing: {{ $labels.provider }}, {{ $labels.operation }}'
            description: Captured changes are buffered in NATS until the store accepts uploads again.
            runbook_url: docs/operations/failures.md#exit-codes-and-failures
        - alert: EtcdOpsDestinationBehind
          expr: max by (cluster, destination) (etcdops_destination_lag_seconds) > 3600
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The copy of the backups of {{ $labels.cluster }} in {{ $labels.destination }} is out of date
            description: The backups of the last {{ $value | humanizeDuration }} have not been copied yet. The copy catches up automatically, except for backups that are deleted from the primary store in the meantime. Run `etcd-ops status` to see the cause.
            runbook_url: docs/operations/copies.md#off-site-copies
        - alert: EtcdOpsCollectionRefused
          expr: sum by (cluster) (increase(etcdops_gc_refused_total[1d])) > 0
          labels:
            severity: warning
          annotations:
            summary: The store refuses to delete expired backups of {{ $labels.cluster }}
            description: The objects are locked, or the credentials do not have the permission to delete them.
            runbook_url: docs/operations/retention.md#what-is-kept
        - alert: EtcdOpsHostFilesFail
          expr: etcdops_host_files_failing == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The files of the host {{ $labels.instance }} of {{ $labels.cluster }} are not backed up
            description: The etcd backups are not affected. Run `etcd-ops status` on that host to see which file causes the failure.
            runbook_url: docs/operations/kubernetes.md#files-of-hosts
        - alert: EtcdOpsSpoolShort
          expr: etcdops_spool_free_bytes < 2147483648 or etcdops_spool_free_bytes < on () group_left () (2 * max(etcdops_last_bytes{kind="full"}))
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The spool directory of {{ $labels.instance }} is low on disk space
            description: Only {{ $value | humanize1024 }}B are free. Each full snapshot must fit in this directory before it is uploaded.
            runbook_url: docs/operations/monitoring.md#backups-stand-still
    - name: etcd-ops-proof
      rules:
        - alert: EtcdOpsProofFailed
          expr: |
            max by (cluster) (etcdops_last_proof_timestamp_seconds{verdict="failed"}) > 0
            unless max by (cluster) (etcdops_last_proof_timestamp_seconds{verdict="failed"}) <= max by (cluster) (etcdops_last_proof_timestamp_seconds{verdict="ok"})
            or max by (cluster) (etcdops_last_edge_timestamp_seconds{verdict="failed"}) > max by (cluster) (etcdops_last_edge_timestamp_seconds{verdict="ok"})
          labels:
            severity: critical
          annotations:
            summary: A test restore or consistency check of {{ $labels.cluster }} failed
            description: The data in the backups differs from the data that etcd had. Do not rely on the affected backup chain. The log and `etcd-ops list` show which chain it is.
            runbook_url: docs/operations/proofs.md#a-proof-failed
        - alert: EtcdOpsDamaged
          expr: |
            max by (cluster) (etcdops_last_verify_timestamp_seconds{verdict=~"failed|damaged"})
            > max by (cluster) (etcdops_last_verify_timestamp_seconds{verdict=~"sound|partial"})
          labels:
            severity: critical
          annotations:
            summary: Backups of {{ $labels.cluster }} are damaged
            description: The last verification found backup files that were modified after they were written. Run `etcd-ops verify` to list them.
            runbook_url: docs/operations/proofs.md#a-proof-failed
        - alert: EtcdOpsNotProven
          expr: |
            time() - max by (cluster) (etcdops_last_proof_timestamp_seconds{verdict="ok"}) > 691200
            and on (cluster) time() - max by (cluster) (etcdops_last_start_timestamp_seconds{cause="first"}) > 691200
            and on (cluster) max by (cluster) (etcdops_next_tick_timestamp_seconds{kind="verify"}) > 0
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: No test restore of {{ $labels.cluster }} has passed for eight days
            description: In this period, no backup was restored and successfully compared with a hash recorded from etcd.
            runbook_url: docs/operations/proofs.md#what-proof-means
        - alert: EtcdOpsMembersDisagree
          expr: sum by (cluster) (increase(etcdops_witness_disagreements_total[1d])) > 0
          labels:
            severity: critical
          annotations:
            summary: Members of {{ $labels.cluster }} hold different data
            description: The members returned different hashes for the same revision, so one of them is corrupt. Find that member with `etcdctl endpoint hashkv --cluster` before you restore or compact anything.
            runbook_url: docs/operations/proofs.md#a-proof-failed
    - name: etcd-ops-clusters
      rules:
        - alert: EtcdOpsNoLeader
          expr: max by (cluster) (etcdops_cluster_has_leader) == 0
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: '{{ $labels.cluster }} has no leader'
            description: The cluster cannot accept writes. Run `etcd-ops members` to see which members are missing and how to recover.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
        - alert: EtcdOpsClusterUnknown
          expr: max by (cluster) (etcdops_cluster_assessed) == 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The state of {{ $labels.cluster }} is unknown
            description: Too few members are reachable to determine whether the cluster has a leader, so other alerts about its health may not fire. Run `etcd-ops members`.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
        - alert: EtcdOpsAlarmRaised
          expr: max by (cluster, alarm) (etcdops_cluster_alarm) == 1
          labels:
            severity: critical
          annotations:
            summary: '{{ $labels.cluster }} has the alarm {{ $labels.alarm }}'
            description: etcd rejects writes until the alarm is disarmed. Run `etcd-ops members` to see the command that fixes the cause.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
        - alert: EtcdOpsQuotaFills
          expr: max by (cluster) (etcdops_cluster_quota_used_ratio) >= 0.8
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.cluster }} uses {{ $value | humanizePercentage }} of its quota'
            description: When the database reaches the quota, etcd rejects writes. Run `etcd-ops recover space` to compact and defragment it, or `etcd-ops usage` to see which keys use the space.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
        - alert: EtcdOpsMembersDiffer
          expr: max by (cluster) (max_over_time(etcdops_cluster_members_differ[15m])) == 1
          labels:
            severity: critical
          annotations:
            summary: Members of {{ $labels.cluster }} have different revisions
            description: One member has lost writes. Run `etcd-ops members --hash` to find that member and the command that replaces it.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
        - alert: EtcdOpsCertificateExpires
          expr: min by (cluster, certificate, endpoint) (etcdops_cluster_certificate_expiry_days) < 30
          labels:
            severity: warning
          annotations:
            summary: The {{ $labels.certificate }} certificate of {{ $labels.cluster }} {{ $labels.endpoint }} expires in {{ $value | printf "%.0f" }} days
            description: Renew the certificate. etcd-ops loads replaced certificate files without a restart.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
        - alert: EtcdOpsCertificateEnds
          expr: min by (cluster, certificate, endpoint) (etcdops_cluster_certificate_expiry_days) < 7
          labels:
            severity: critical
          annotations:
            summary: The {{ $labels.certificate }} certificate of {{ $labels.cluster }} {{ $labels.endpoint }} has less than a week left, or has expired
            description: Once the certificate has expired, connections to etcd fail and backups stop. Renew the certificate now.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
    - name: etcd-ops-services
      rules:
        - alert: EtcdOpsAbsent
          expr: absent(etcdops_build_info)
          for: 15m
          labels:
            severity: critical
          annotations:
            summary: Prometheus is not scraping any etcd-ops process
            description: No etcd-ops metrics have been collected for 15 minutes, so the other etcd-ops alerts cannot fire.
            runbook_url: docs/operations/monitoring.md#seeing-it
        - alert: EtcdOpsServiceDown
          expr: up{job="etcd-ops"} == 0
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: An etcd-ops service is not responding
            description: '{{ $labels.instance }} has not responded to scrapes for five minutes.'
            runbook_url: docs/operations/fleet.md#ports-and-processes
        - alert: EtcdOpsServiceGone
          expr: count by (name) (count_over_time(etcdops_build_info[6h])) unless on (name) count by (name) (etcdops_build_info)
          for: 10m
          labels:
            severity: critical
          annotations:
            summary: No {{ $labels.name }} service is running
            description: An instance of this service ran within the last six hours, but none has been scraped for ten minutes. Its tasks are not being processed. The other services keep running.
            runbook_url: docs/operations/monitoring.md#backups-stand-still
        - alert: EtcdOpsNatsAway
          expr: etcdops_nats_connected == 0
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: '{{ $labels.instance }} has no connection to NATS'
            description: The process has been unable to connect to the NATS account {{ $labels.account }} for five minutes.
            runbook_url: docs/operations/failures.md#exit-codes-and-failures
        - alert: EtcdOpsNatsDegraded
          expr: max(etcdops_problem{id="nats-degraded"}) > 0
          for: 3m
          labels:
            severity: warning
          annotations:
            summary: A NATS node is down or keeps lagging
            description: If another node fails, all backups may stop. Run `etcd-ops status` to see which node is affected.
            runbook_url: docs/operations/fleet.md#three-nats-nodes
        - alert: EtcdOpsVersionBehind
          expr: |
            max by (instance) (etcdops_clusters_unreadable) > 0
            or sum by (instance) (increase(etcdops_task_failures_total{code="BUS_VERSION_UNKNOWN"}[15m])) > 0
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.instance }} runs an older version than the rest of the fleet'
            description: A newer etcd-ops version wrote cluster configurations or tasks that this process cannot read. The process keeps using the last configurations that it could read. Upgrade this process too.
            runbook_url: docs/operations/fleet.md#upgrading-a-fleet
        - alert: EtcdOpsNotificationsDropped
          expr: sum(increase(etcdops_notifications_total{result="dropped"}[1h])) > 0
          labels:
            severity: warning
          annotations:
            summary: Notifications could not be delivered
            description: All attempts to call the notification webhook or command failed. The log of the scheduler lists the undelivered events.
            runbook_url: docs/operations/notifications.md#delivery
