# Made by tools/docs/src/write-docs.ts of deploy/prometheus/alerts.yml. Needs the Prometheus operator.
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
            description: '`etcd-ops status` explains it, and prints the command that helps.'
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
            summary: '{{ $labels.cluster }} is not captured'
            description: 'No watcher has captured {{ $labels.cluster }} for five minutes: new writes exist only in etcd.'
            runbook_url: docs/operations/monitoring.md#capture-falls-behind
        - alert: EtcdOpsCaptureLags
          expr: max by (cluster) (etcdops_watcher_lag_seconds) > 60
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Capture of {{ $labels.cluster }} is behind
            description: The oldest change of {{ $labels.cluster }} that has not reached NATS is {{ $value | humanizeDuration }} old.
            runbook_url: docs/operations/monitoring.md#capture-falls-behind
        - alert: EtcdOpsCaptureHeldBack
          expr: sum by (cluster) (rate(etcdops_watcher_blocked_seconds_total[5m])) > 0.5
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Capture of {{ $labels.cluster }} waits for NATS
            description: 'The watch of {{ $labels.cluster }} was paused more than half of the time: NATS is slow, or its event stream is full.'
            runbook_url: docs/operations/monitoring.md#capture-falls-behind
        - alert: EtcdOpsEventStreamFills
          expr: |
            max by (cluster) (etcdops_events_stream_bytes)
            / max by (cluster) (etcdops_events_stream_limit_bytes > 0) > 0.8
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The event stream of {{ $labels.cluster }} fills
            description: 'It is {{ $value | humanizePercentage }} full: deltas are not stored, or not trimmed. When it is full, capture waits.'
            runbook_url: docs/operations/monitoring.md#capture-falls-behind
        - alert: EtcdOpsGap
          expr: time() - max by (cluster) (etcdops_last_start_timestamp_seconds{cause="gap"}) < 3600
          labels:
            severity: critical
          annotations:
            summary: Revisions of {{ $labels.cluster }} are lost
            description: The cluster was compacted beyond what was captured. `etcd-ops list` shows the gap; the next full snapshot is the base of all later backups.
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
            summary: '{{ $labels.cluster }} went back in time'
            description: 'Its history does not continue from what was captured, and no restore explains it: it may have come back empty or on an old disk. A new timeline begins; the old one stays restorable.'
            runbook_url: docs/operations/restore.md#a-fork-after-a-restore
        - alert: EtcdOpsKeysLost
          expr: time() - max by (cluster, what) (etcdops_last_loss_timestamp_seconds) < 3600
          labels:
            severity: critical
          annotations:
            summary: Most keys of {{ $labels.cluster }} are gone, or another cluster answers
            description: The newest full snapshot differs that much from the previous one. The state before stays restorable; `etcd-ops check` names it.
            runbook_url: docs/operations/restore.md#most-keys-are-gone
        - alert: EtcdOpsDeletion
          expr: |
            time() - max by (cluster, what) (etcdops_last_deletion_alarm_timestamp_seconds) < 3600
            unless on (cluster) (etcdops_invariant{id="chain"} unless on (cluster) etcdops_problem{id="deletion"} == 1)
          labels:
            severity: warning
          annotations:
            summary: 'A deletion in {{ $labels.cluster }} may be an accident: {{ $labels.what }}'
            description: A namespace, a CRD, or a large share of a prefix or kind was deleted. `etcd-ops status` shows it, with the command that undoes it.
            runbook_url: docs/operations/deleted.md#an-alarm-reports-a-deletion
        - alert: EtcdOpsTwoOwners
          expr: sum by (cluster) (etcdops_watcher_owned) > 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Two watchers own {{ $labels.cluster }}
            description: No data is lost, because the event stream accepts only one writer, but etcd serves two watches. Look for watchers that cannot reach NATS.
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
            summary: Changes of {{ $labels.cluster }} are not in the store
            description: Nothing of {{ $labels.cluster }} was stored for {{ $value | humanizeDuration }}, although it changed; captured changes wait in NATS.
            runbook_url: docs/operations/monitoring.md#backups-stand-still
        - alert: EtcdOpsNoFull
          expr: |
            time() - max by (cluster) (etcdops_last_success_timestamp_seconds{kind="full"}) > 93600
            and on (cluster) max by (cluster) (etcdops_next_tick_timestamp_seconds{kind="full"}) > 0
          for: 30m
          labels:
            severity: critical
          annotations:
            summary: '{{ $labels.cluster }} has no full snapshot of the last 26 hours'
            description: A restore has to replay all deltas since the last one. `etcd-ops status` shows why full snapshots fail.
            runbook_url: docs/operations/monitoring.md#backups-stand-still
        - alert: EtcdOpsTaskGivenUp
          expr: |
            max by (cluster, kind) (etcdops_last_failure_timestamp_seconds) > 0
            unless max by (cluster, kind) (etcdops_last_failure_timestamp_seconds) <= max by (cluster, kind) (etcdops_last_success_timestamp_seconds)
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: The last {{ $labels.kind }} of {{ $labels.cluster }} was given up
            description: It failed in all its attempts; `etcd-ops status` and `etcdops.dead.>` name the failure and what to do.
            runbook_url: docs/operations/failures.md#exit-codes-and-failures
        - alert: EtcdOpsRestoreFailed
          expr: sum by (cluster) (increase(etcdops_tasks_total{kind="restore",result="dead"}[1h])) > 0
          labels:
            severity: warning
          annotations:
            summary: A restore of {{ $labels.cluster }} was given up
            description: '`nats req etcdops.job` with its id names the failure.'
            runbook_url: docs/operations/failures.md#exit-codes-and-failures
        - alert: EtcdOpsTasksFail
          expr: sum by (cluster, kind) (increase(etcdops_tasks_total{result="failed"}[15m])) > 3
          labels:
            severity: warning
          annotations:
            summary: 'Tasks of {{ $labels.cluster }} fail: {{ $labels.kind }}'
            description: They are retried; `etcd-ops status` names the failure and what to do.
            runbook_url: docs/operations/failures.md#exit-codes-and-failures
        - alert: EtcdOpsTickMissed
          expr: time() - max by (cluster, kind) (etcdops_next_tick_timestamp_seconds > 0) > 900
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The schedule of {{ $labels.kind }} for {{ $labels.cluster }} has stopped
            description: It was due fifteen minutes ago, and no scheduler has dispatched its task.
            runbook_url: docs/operations/monitoring.md#backups-stand-still
        - alert: EtcdOpsQueueStands
          expr: |
            max by (kind) (etcdops_queue_tasks) > 0
            and on (kind) sum by (kind) (rate(etcdops_tasks_total{result=~"done|unchanged|already-done|dead"}[1h])) == 0
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: No service processes the tasks of the kind {{ $labels.kind }}
            description: '{{ $value }} tasks wait or run, and none ended within an hour. Check that a service for this kind runs and reaches NATS.'
            runbook_url: docs/operations/monitoring.md#backups-stand-still
        - alert: EtcdOpsStoreFails
          expr: sum by (provider, operation) (increase(etcdops_store_failures_total[15m])) > 5
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: 'The store refuses or fails: {{ $labels.provider }}, {{ $labels.operation }}'
            description: Backups wait in NATS until the store accepts them.
            runbook_url: docs/operations/failures.md#exit-codes-and-failures
        - alert: EtcdOpsDestinationBehind
          expr: max by (cluster, destination) (etcdops_destination_lag_seconds) > 3600
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The destination {{ $labels.destination }} of {{ $labels.cluster }} is behind
            description: It has nothing of the last {{ $value | humanizeDuration }} yet. `etcd-ops status` names the cause. It catches up by itself, except for objects that the first store removes before that.
            runbook_url: docs/operations/copies.md#off-site-copies
        - alert: EtcdOpsCollectionRefused
          expr: sum by (cluster) (increase(etcdops_gc_refused_total[1d])) > 0
          labels:
            severity: warning
          annotations:
            summary: The store refuses to delete expired backups of {{ $labels.cluster }}
            description: Objects are locked, or the credentials have no permission to delete.
            runbook_url: docs/operations/retention.md#what-is-kept
        - alert: EtcdOpsHostFilesFail
          expr: etcdops_host_files_failing == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The files of the host {{ $labels.instance }} of {{ $labels.cluster }} are not backed up
            description: The backups of etcd continue. `etcd-ops status` on that host names the file.
            runbook_url: docs/operations/kubernetes.md#files-of-hosts
        - alert: EtcdOpsSpoolShort
          expr: etcdops_spool_free_bytes < 2147483648 or etcdops_spool_free_bytes < on () group_left () (2 * max(etcdops_last_bytes{kind="full"}))
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The spool of {{ $labels.instance }} is low on space
            description: '{{ $value | humanize1024 }}B are free, and a full snapshot is written there as a whole before its upload.'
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
            summary: A proof of {{ $labels.cluster }} failed
            description: The backups differ from what the cluster held. Do not rely on the chain that the log and `etcd-ops list` name.
            runbook_url: docs/operations/proofs.md#a-proof-failed
        - alert: EtcdOpsDamaged
          expr: |
            max by (cluster) (etcdops_last_verify_timestamp_seconds{verdict=~"failed|damaged"})
            > max by (cluster) (etcdops_last_verify_timestamp_seconds{verdict=~"sound|partial"})
          labels:
            severity: critical
          annotations:
            summary: Backups of {{ $labels.cluster }} are damaged
            description: The last verification found objects that changed after they were written. `etcd-ops verify` names them.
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
            summary: '{{ $labels.cluster }} was not proven for eight days'
            description: No chain was rebuilt and compared successfully with hashes of the cluster.
            runbook_url: docs/operations/proofs.md#what-proof-means
        - alert: EtcdOpsMembersDisagree
          expr: sum by (cluster) (increase(etcdops_witness_disagreements_total[1d])) > 0
          labels:
            severity: critical
          annotations:
            summary: Members of {{ $labels.cluster }} hold different data
            description: 'They gave different hashes for one revision: one of them is corrupt. Find it with `etcdctl endpoint hashkv --cluster` before you restore or compact anything.'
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
            description: It takes no writes. `etcd-ops members` names the members that are missing, and the way out.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
        - alert: EtcdOpsClusterUnknown
          expr: max by (cluster) (etcdops_cluster_assessed) == 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The state of {{ $labels.cluster }} is unknown
            description: Too few members can be asked to tell whether it has a leader, so the other alerts of its health may stay silent. Run `etcd-ops members`.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
        - alert: EtcdOpsAlarmRaised
          expr: max by (cluster, alarm) (etcdops_cluster_alarm) == 1
          labels:
            severity: critical
          annotations:
            summary: '{{ $labels.cluster }} has the alarm {{ $labels.alarm }}'
            description: etcd refuses writes until it is disarmed. `etcd-ops members` names the command that repairs the cause.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
        - alert: EtcdOpsQuotaFills
          expr: max by (cluster) (etcdops_cluster_quota_used_ratio) >= 0.8
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: '{{ $labels.cluster }} uses {{ $value | humanizePercentage }} of its quota'
            description: At the quota etcd refuses writes. `etcd-ops recover space` compacts and defragments; `etcd-ops usage` shows what takes the space.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
        - alert: EtcdOpsMembersDiffer
          expr: max by (cluster) (max_over_time(etcdops_cluster_members_differ[15m])) == 1
          labels:
            severity: critical
          annotations:
            summary: Members of {{ $labels.cluster }} have different revisions
            description: One of them has lost writes. `etcd-ops members --hash` finds it, and names the command that replaces it.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
        - alert: EtcdOpsCertificateExpires
          expr: min by (cluster, certificate, endpoint) (etcdops_cluster_certificate_expiry_days) < 30
          labels:
            severity: warning
          annotations:
            summary: The {{ $labels.certificate }} certificate of {{ $labels.cluster }} {{ $labels.endpoint }} expires in {{ $value | printf "%.0f" }} days
            description: Renew it. etcd-ops reads replaced files by itself.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
        - alert: EtcdOpsCertificateEnds
          expr: min by (cluster, certificate, endpoint) (etcdops_cluster_certificate_expiry_days) < 7
          labels:
            severity: critical
          annotations:
            summary: The {{ $labels.certificate }} certificate of {{ $labels.cluster }} {{ $labels.endpoint }} has less than a week left, or has expired
            description: Without it nothing connects, and nothing is backed up. Renew it now.
            runbook_url: docs/operations/monitoring.md#health-of-the-clusters
    - name: etcd-ops-services
      rules:
        - alert: EtcdOpsAbsent
          expr: absent(etcdops_build_info)
          for: 15m
          labels:
            severity: critical
          annotations:
            summary: No process of etcd-ops is scraped
            description: 'No process of etcd-ops has been seen for 15 minutes: no other alert of this file can fire.'
            runbook_url: docs/operations/monitoring.md#seeing-it
        - alert: EtcdOpsServiceDown
          expr: up{job="etcd-ops"} == 0
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: A service of etcd-ops does not answer
            description: '{{ $labels.instance }} has not answered for five minutes.'
            runbook_url: docs/operations/fleet.md#ports-and-processes
        - alert: EtcdOpsServiceGone
          expr: count by (name) (count_over_time(etcdops_build_info[6h])) unless on (name) count by (name) (etcdops_build_info)
          for: 10m
          labels:
            severity: critical
          annotations:
            summary: No {{ $labels.name }} runs any more
            description: One ran within the last six hours, but none has been scraped for ten minutes. Its work waits; other services continue.
            runbook_url: docs/operations/monitoring.md#backups-stand-still
        - alert: EtcdOpsNatsAway
          expr: etcdops_nats_connected == 0
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: '{{ $labels.instance }} has no connection to NATS'
            description: The account {{ $labels.account }} has been unreachable for five minutes.
            runbook_url: docs/operations/failures.md#exit-codes-and-failures
        - alert: EtcdOpsNatsDegraded
          expr: max(etcdops_problem{id="nats-degraded"}) > 0
          for: 3m
          labels:
            severity: warning
          annotations:
            summary: A NATS node is down or stays behind
            description: The loss of another may stop all backups. `etcd-ops status` names the node.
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
            description: 'A newer etcd-ops wrote specs or tasks that this process cannot read: it continues with the last readable specs. Update it, too.'
            runbook_url: docs/operations/fleet.md#upgrading-a-fleet
        - alert: EtcdOpsNotificationsDropped
          expr: sum(increase(etcdops_notifications_total{result="dropped"}[1h])) > 0
          labels:
            severity: warning
          annotations:
            summary: Notifications could not be delivered
            description: The webhook or the command failed in all attempts; the log of the scheduler names the events.
            runbook_url: docs/operations/notifications.md#delivery
