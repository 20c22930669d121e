# These are the Prometheus alert rules for etcd-ops. docs/operations/prometheus.md explains them, and docs/METRICS.md lists the metrics.
# Test them with `promtool test rules deploy/prometheus/tests/*.yml`.
#
# Only the first group is critical. No alert name has two severities, because the default Alertmanager configuration of
# kube-prometheus-stack lets a critical alert inhibit all warnings with its name and namespace (`inhibit_rules` in its values.yaml).
groups:
  # etcdops_outcome is 0 (good), 1 (unknown), 2 (warning) or 3 (critical). etcd-ops waits before it reports 3, so these alerts do not.
  # Rules that follow a recording rule in the same group see its new result (Prometheus, docs/configuration/recording_rules.md).
  - name: etcd-ops-outcomes
    interval: 15s
    rules:
      # The alerts read the last value of five minutes, so that a restart does not resolve them. EtcdOpsAbsent fires before that time ends.
      - record: cluster_outcome:etcdops_outcome:max
        expr: 'max by (cluster, outcome) (etcdops_outcome)'
      - alert: EtcdOpsProblem
        expr: 'last_over_time(cluster_outcome:etcdops_outcome:max{cluster!="",outcome="current"}[5m]) == 3'
        labels: { severity: critical, outcome: current }
        annotations:
          summary: 'The backups of {{ $labels.cluster }} are not current'
          description: 'Recent changes may exist only in etcd. Run `etcd-ops status` for the cause and the command that fixes it.'
          runbook_url: docs/operations/monitoring.md#backups-stand-still
      - alert: EtcdOpsProblem
        expr: 'last_over_time(cluster_outcome:etcdops_outcome:max{cluster!="",outcome="restorable"}[5m]) == 3'
        labels: { severity: critical, outcome: restorable }
        annotations:
          summary: 'The backups of {{ $labels.cluster }} may not restore'
          description: 'A backup is missing, damaged or encrypted with other keys, or its test restore failed. Run `etcd-ops status` for the cause and the command that fixes it.'
          runbook_url: docs/operations/proofs.md#a-proof-failed
      - alert: EtcdOpsProblem
        expr: 'last_over_time(cluster_outcome:etcdops_outcome:max{cluster!="",outcome="etcd"}[5m]) == 3'
        labels: { severity: critical, outcome: etcd }
        annotations:
          summary: 'The etcd cluster {{ $labels.cluster }} is failing'
          description: 'etcd has no quorum, an alarm, members that disagree or a full disk, or a certificate expires within a week. Run `etcd-ops status` for the cause and the command that fixes it.'
          runbook_url: docs/operations/monitoring.md#health-of-the-clusters
      - alert: EtcdOpsProblem
        expr: 'last_over_time(cluster_outcome:etcdops_outcome:max{cluster!="",outcome="intact"}[5m]) == 3'
        labels: { severity: critical, outcome: intact }
        annotations:
          summary: 'Data of {{ $labels.cluster }} may be lost'
          description: 'Keys were deleted or lost, the history has diverged, or the backups have a new gap. Run `etcd-ops status` for the cause and the command that fixes it.'
          runbook_url: docs/operations/deleted.md#an-alarm-reports-a-deletion
      # The series without a cluster is about a whole daemon or fleet.
      - alert: EtcdOpsProblem
        expr: 'last_over_time(cluster_outcome:etcdops_outcome:max{cluster=""}[5m]) == 3'
        labels: { severity: critical }
        annotations:
          summary: 'A daemon or fleet of etcd-ops may not be backing up its clusters'
          description: 'It cannot determine the state of its clusters, or it has lost the configuration of one. Run `etcd-ops status` for the cause and the command that fixes it.'
          runbook_url: docs/operations/fleet.md#nats-is-lost

      # This series keeps the time of the last deletion that was known when the alert about lost data began. Without one, it keeps
      # a time shortly before the alert.
      - record: cluster:etcdops_last_deletion_alarm_timestamp_seconds:paged
        expr: |
          (
            cluster:etcdops_last_deletion_alarm_timestamp_seconds:paged
            or max by (cluster) (max_over_time(etcdops_last_deletion_alarm_timestamp_seconds[5m]))
            or (time() - 300) * group by (cluster) (cluster_outcome:etcdops_outcome:max)
          )
          and on (cluster) last_over_time(cluster_outcome:etcdops_outcome:max{outcome="intact"}[5m]) == 3
      # Alertmanager identifies an alert by its labels, so a later deletion pages again only with a new label: its Unix time.
      - alert: EtcdOpsProblem
        expr: |
          count_values by (cluster) (
            "deletion",
            ceil(
              max by (cluster) (max_over_time(etcdops_last_deletion_alarm_timestamp_seconds[5m]))
              > cluster:etcdops_last_deletion_alarm_timestamp_seconds:paged
            )
          )
        labels: { severity: critical, outcome: intact, deletion: '{{ $labels.deletion }}' }
        annotations:
          summary: 'Another deletion in {{ $labels.cluster }} may be an accident'
          description: 'Run `etcd-ops status` to see the deletion and the command that undoes it.'
          runbook_url: docs/operations/deleted.md#an-alarm-reports-a-deletion

      # The clusters that each process has reported. A process is remembered for six hours, and after that while it is a failing target.
      - record: instance_cluster:etcdops_outcome:reported
        expr: |
          group by (instance, cluster) (last_over_time(etcdops_outcome{cluster!="",outcome="current"}[6h]))
          or (instance_cluster:etcdops_outcome:reported and on (instance) up == 0)
      # The processes that have stopped reporting and have no successor. A successor reports one of the same clusters, or did so before it
      # became unable to judge any. A replaced pod whose last cluster had been removed needs no successor.
      - record: instance_cluster:etcdops_outcome:missing
        expr: |
          instance_cluster:etcdops_outcome:reported
          unless on (instance) etcdops_outcome
          unless on (instance) (
            instance_cluster:etcdops_outcome:reported and on (cluster) (
              etcdops_outcome
              or instance_cluster:etcdops_outcome:reported and on (instance) (etcdops_outcome unless on (instance) etcdops_outcome{cluster!=""})
            )
          )
          unless on (instance) (last_over_time(etcdops_clusters[6h]) == 0 unless on (instance) up == 0)
      # A process with one cluster alerts with the name of that cluster, and a fleet alerts once without a name.
      - alert: EtcdOpsAbsent
        expr: |
          group by (cluster) (instance_cluster:etcdops_outcome:missing and on (instance) count by (instance) (instance_cluster:etcdops_outcome:missing) == 1)
          or group(count by (instance) (instance_cluster:etcdops_outcome:missing) > 1)
          or (absent(etcdops_outcome) unless on () instance_cluster:etcdops_outcome:missing)
        # This is the default limit for backups that are not current, plus one scrape interval.
        for: 4m45s
        labels: { severity: critical }
        annotations:
          summary: 'Prometheus has no metrics about the backups{{ with $labels.cluster }} of {{ . }}{{ end }}'
          description: 'No daemon or scheduler is running, or Prometheus cannot scrape it. Backups may have stopped, and the other alerts cannot fire. Run `etcd-ops status`.'
          runbook_url: docs/operations/prometheus.md#check-the-scraping
  - name: etcd-ops-problems
    interval: 15s
    rules:
      # This rule names every problem that `etcd-ops status` shows, including the causes of a critical alert. The delay allows for a restart.
      # Lost backups may be replaced sooner, and are reported nevertheless.
      - alert: EtcdOpsWarning
        expr: 'max by (cluster, id) (etcdops_problem or max_over_time(etcdops_problem{id="backups-lost"}[5m])) > 0'
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: '{{ or $labels.cluster "etcd-ops" }} has the problem {{ $labels.id }}'
          description: 'Run `etcd-ops status` for an explanation and the command to run next.'
          runbook_url: docs/operations/prometheus.md#alert-rules
      - alert: EtcdOpsClusterUnknown
        expr: 'group by (cluster) (etcdops_outcome{cluster!="",outcome="current"} == 1 unless on (cluster) etcdops_outcome{outcome="current"} != 1)'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'It is unknown whether the backups of {{ $labels.cluster }} are current'
          description: 'No daemon or scheduler could determine this for ten minutes. Run `etcd-ops status`.'
          runbook_url: docs/operations/monitoring.md#backups-stand-still
      - alert: EtcdOpsDeletion
        expr: |
          time() - max by (cluster, what) (etcdops_last_deletion_alarm_timestamp_seconds) < 3600
          and on (cluster) etcdops_problem{id="deletion"} == 1
        labels: { severity: warning }
        annotations:
          summary: 'A deletion in {{ $labels.cluster }} may be accidental: {{ $labels.what }}'
          description: 'A namespace, a CRD, or a large share of the keys of one prefix or kind was deleted. Run `etcd-ops status` to see the deletion and the command that undoes it.'
          runbook_url: docs/operations/deleted.md#an-alarm-reports-a-deletion
      - alert: EtcdOpsFork
        # The delay leaves time for the first full snapshot of the new timeline, which shows whether the cluster was restored.
        expr: |
          time() - max by (cluster) (
            etcdops_last_start_timestamp_seconds{cause="fork"} unless ignoring (cause) etcdops_timeline_restored == 1
          ) < 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The history of {{ $labels.cluster }} has diverged from its backups'
          description: 'The cluster does not continue from the last backed-up revision, and no restore explains this. It may have restarted empty or from an old disk. Backups continue on a new timeline, and the old timeline can still be restored.'
          runbook_url: docs/operations/diverged.md#a-fork-after-a-restore
      - alert: EtcdOpsMembersDisagree
        expr: 'sum by (cluster) (increase(etcdops_witness_disagreements_total[1d])) > 0'
        labels: { severity: warning }
        annotations:
          summary: 'Members of {{ $labels.cluster }} hold different data'
          description: 'The members returned different hashes for the same revision, so one of them is corrupt. Find that member with `etcdctl endpoint hashkv --cluster` before you restore or compact anything.'
          runbook_url: docs/operations/proofs.md#a-proof-failed
      - alert: EtcdOpsCertificateExpires
        expr: 'min by (cluster, certificate, endpoint) (etcdops_cluster_certificate_expiry_days) < 30'
        labels: { severity: warning }
        annotations:
          summary: 'The {{ $labels.certificate }} certificate of {{ $labels.cluster }} {{ $labels.endpoint }} expires in {{ $value | printf "%.0f" }} days'
          description: 'Renew the certificate. etcd-ops loads replaced certificate files without a restart.'
          runbook_url: docs/operations/monitoring.md#health-of-the-clusters
      - alert: EtcdOpsRestoreFailed
        expr: 'sum by (cluster) (increase(etcdops_tasks_total{kind="restore",result="dead"}[1h])) > 0'
        labels: { severity: warning }
        annotations:
          summary: 'A restore of {{ $labels.cluster }} failed'
          description: 'To see the error, run `nats req etcdops.job` with the id of the restore.'
          runbook_url: docs/operations/failures.md#exit-codes-and-failures
      - alert: EtcdOpsHostFilesFail
        expr: 'etcdops_host_files_failing == 1'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The files of the host {{ $labels.instance }} of {{ $labels.cluster }} are not backed up'
          description: 'The etcd backups are not affected. Run `etcd-ops status` on that host to see which file causes the failure.'
          runbook_url: docs/operations/kubernetes.md#files-of-hosts
      - alert: EtcdOpsNotificationsDropped
        expr: 'sum(increase(etcdops_notifications_total{result="dropped"}[1h])) > 0'
        labels: { severity: warning }
        annotations:
          summary: 'Notifications could not be delivered'
          description: 'All attempts to call the notification webhook or command failed. The log of the scheduler lists the undelivered events.'
          runbook_url: docs/operations/notifications.md#delivery
  - name: etcd-ops-capture
    rules:
      - alert: EtcdOpsCaptureLags
        expr: 'max by (cluster) (etcdops_watcher_lag_seconds) > 60'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The capture of changes in {{ $labels.cluster }} is lagging'
          description: 'The oldest change in {{ $labels.cluster }} that has not been captured yet is {{ $value | humanizeDuration }} old.'
          runbook_url: docs/operations/monitoring.md#capture-falls-behind
      - alert: EtcdOpsCaptureHeldBack
        expr: 'sum by (cluster) (rate(etcdops_watcher_blocked_seconds_total[5m])) > 0.5'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'NATS is slowing down the capture of changes in {{ $labels.cluster }}'
          description: 'The watch on {{ $labels.cluster }} was paused more than half of the time. NATS is slow, or the stream that buffers the changes of this cluster is full.'
          runbook_url: docs/operations/monitoring.md#capture-falls-behind
      - alert: EtcdOpsEventStreamFills
        expr: |
          max by (cluster) (etcdops_events_stream_bytes)
          / max by (cluster) (etcdops_events_stream_limit_bytes > 0) > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The NATS stream that buffers the changes of {{ $labels.cluster }} is almost full'
          description: 'The stream is {{ $value | humanizePercentage }} full, because changes are not being uploaded, or are not removed after their upload. When the stream is full, new changes are not captured.'
          runbook_url: docs/operations/monitoring.md#capture-falls-behind
      - alert: EtcdOpsTwoOwners
        expr: 'sum by (cluster) (etcdops_watcher_owned) > 1'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Two watchers are capturing {{ $labels.cluster }}'
          description: 'No data is lost, because NATS accepts the changes from only one watcher, but etcd has the load of two watches. Check for a watcher that cannot reach NATS.'
          runbook_url: docs/operations/monitoring.md#capture-falls-behind
  - name: etcd-ops-services
    rules:
      - alert: EtcdOpsServiceDown
        expr: 'up{job="etcd-ops"} == 0'
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: 'An etcd-ops service is not responding'
          description: '{{ $labels.instance }} has not responded to scrapes for three minutes.'
          runbook_url: docs/operations/fleet.md#ports-and-processes
      - alert: EtcdOpsServiceGone
        # Targets that service discovery no longer lists have no `up` series.
        expr: 'count by (name) (count_over_time(etcdops_build_info[6h])) unless on (name) count by (name) (etcdops_build_info)'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'No {{ $labels.name }} service is running'
          description: 'An instance of this service ran within the last six hours, but none has been scraped for ten minutes. Its tasks are not being processed. The other services keep running.'
          runbook_url: docs/operations/monitoring.md#backups-stand-still
      - alert: EtcdOpsNatsAway
        expr: 'etcdops_nats_connected == 0'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has no connection to NATS'
          description: 'The process has been unable to connect to the NATS account {{ $labels.account }} for five minutes.'
          runbook_url: docs/operations/failures.md#exit-codes-and-failures
      - alert: EtcdOpsTickMissed
        expr: 'time() - max by (cluster, kind) (etcdops_next_tick_timestamp_seconds > 0) > 900'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Scheduled {{ $labels.kind }} tasks for {{ $labels.cluster }} are not being started'
          description: 'A task was due more than fifteen minutes ago, and no scheduler has started it.'
          runbook_url: docs/operations/monitoring.md#backups-stand-still
      - alert: EtcdOpsQueueStands
        expr: |
          max by (kind) (etcdops_queue_tasks) > 0
          and on (kind) sum by (kind) (rate(etcdops_tasks_total{result=~"done|unchanged|already-done|dead"}[1h])) == 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'No service is processing {{ $labels.kind }} tasks'
          description: '{{ $value }} tasks are queued or running, and none has finished in the last hour. Check that the service for these tasks is running and can reach NATS.'
          runbook_url: docs/operations/monitoring.md#backups-stand-still
      - alert: EtcdOpsSpoolShort
        expr: 'etcdops_spool_free_bytes < 2147483648 or etcdops_spool_free_bytes < on () group_left () (2 * max(etcdops_last_bytes{kind="full"}))'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The spool directory of {{ $labels.instance }} is low on disk space'
          description: 'Only {{ $value | humanize1024 }}B are free. Each full snapshot must fit in this directory before it is uploaded.'
          runbook_url: docs/operations/monitoring.md#backups-stand-still
      - alert: EtcdOpsVersionBehind
        expr: |
          max by (instance) (etcdops_clusters_unreadable) > 0
          or sum by (instance) (increase(etcdops_task_failures_total{code="BUS_VERSION_UNKNOWN"}[15m])) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} runs an older version than the rest of the fleet'
          description: 'A newer etcd-ops version wrote cluster configurations or tasks that this process cannot read. The process keeps using the last configurations that it could read. Upgrade this process too.'
          runbook_url: docs/operations/fleet.md#upgrading-a-fleet
