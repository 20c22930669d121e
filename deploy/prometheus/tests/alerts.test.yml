# For each warning: series that fire it, and an earlier time at which it must be silent. The texts are not tested.
rule_files: [../alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'etcdops_problem{cluster="prod",id="not-stored",severity="warning"}', values: '1 1 stale' }
      - { series: 'etcdops_problem{cluster="prod",id="not-stored",severity="critical"}', values: '_ _ 1x9' }
      - { series: 'etcdops_problem{cluster="restarts",id="member-down",severity="warning"}', values: '1 1 stale' }
      - { series: 'etcdops_problem{cluster="repaired",id="backups-lost",severity="warning"}', values: '1 stale' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsWarning",alertstate="firing"}', eval_time: 2m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsWarning",alertstate="firing"}',
          eval_time: 4m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsWarning",alertstate="firing",cluster="prod",id="not-stored",severity="warning"}',
                value: 1,
              },
              {
                labels: 'ALERTS{alertname="EtcdOpsWarning",alertstate="firing",cluster="repaired",id="backups-lost",severity="warning"}',
                value: 1,
              },
            ],
        }
      - {
          expr: 'ALERTS{alertname="EtcdOpsWarning",alertstate="firing"}',
          eval_time: 6m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsWarning",alertstate="firing",cluster="prod",id="not-stored",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_outcome{cluster="prod",outcome="current",instance="a"}', values: '1x20' }
      - { series: 'etcdops_outcome{cluster="known",outcome="current",instance="b"}', values: '0x20' }
      - { series: 'etcdops_outcome{cluster="known",outcome="current",instance="standby"}', values: '1x20' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsClusterUnknown",alertstate="firing"}', eval_time: 9m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsClusterUnknown",alertstate="firing"}',
          eval_time: 11m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsClusterUnknown",alertstate="firing",cluster="prod",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_watcher_lag_seconds{cluster="prod"}', values: '0x5 120x20' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsCaptureLags",alertstate="firing"}', eval_time: 4m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsCaptureLags",alertstate="firing"}',
          eval_time: 15m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsCaptureLags",alertstate="firing",cluster="prod",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_watcher_blocked_seconds_total{cluster="prod"}', values: '0x5 0+40x30' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsCaptureHeldBack",alertstate="firing"}', eval_time: 5m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsCaptureHeldBack",alertstate="firing"}',
          eval_time: 30m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsCaptureHeldBack",alertstate="firing",cluster="prod",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_events_stream_bytes{cluster="prod"}', values: '10x5 90x20' }
      - { series: 'etcdops_events_stream_limit_bytes{cluster="prod"}', values: '100x25' }
      - { series: 'etcdops_events_stream_bytes{cluster="new"}', values: '0x25' }
      - { series: 'etcdops_events_stream_limit_bytes{cluster="new"}', values: '0x25' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsEventStreamFills",alertstate="firing"}', eval_time: 4m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsEventStreamFills",alertstate="firing"}',
          eval_time: 20m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsEventStreamFills",alertstate="firing",cluster="prod",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_last_start_timestamp_seconds{cluster="prod",cause="fork"}', values: '0x60 3660x20' }
      - { series: 'etcdops_timeline_restored{cluster="prod"}', values: '0x80' }
      # A standby has read the repository before the fork.
      - { series: 'etcdops_timeline_restored{cluster="prod",instance="standby"}', values: '1x80' }
      - { series: 'etcdops_last_start_timestamp_seconds{cluster="restored",cause="fork"}', values: '0x60 3660x20' }
      - { series: 'etcdops_timeline_restored{cluster="restored"}', values: '0x62 1x18' }
    promql_expr_test:
      - {
          expr: 'ALERTS{alertname="EtcdOpsFork",alertstate="firing"}',
          eval_time: 70m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsFork",alertstate="firing",cluster="prod",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_last_deletion_alarm_timestamp_seconds{cluster="prod",what="namespace"}', values: '60x80' }
      - { series: 'etcdops_problem{cluster="prod",id="deletion",severity="critical"}', values: '1x80' }
      - { series: 'etcdops_last_deletion_alarm_timestamp_seconds{cluster="undone",what="keys"}', values: '60x80' }
    promql_expr_test:
      - {
          expr: 'ALERTS{alertname="EtcdOpsDeletion",alertstate="firing"}',
          eval_time: 2m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsDeletion",alertstate="firing",cluster="prod",severity="warning",what="namespace"}',
                value: 1,
              },
            ],
        }
      - { expr: 'ALERTS{alertname="EtcdOpsDeletion",alertstate="firing"}', eval_time: 70m, exp_samples: [] }
  - interval: 1m
    input_series:
      - { series: 'etcdops_watcher_owned{cluster="prod",instance="a"}', values: '1x25' }
      - { series: 'etcdops_watcher_owned{cluster="prod",instance="b"}', values: '0x5 1x20' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsTwoOwners",alertstate="firing"}', eval_time: 4m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsTwoOwners",alertstate="firing"}',
          eval_time: 15m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsTwoOwners",alertstate="firing",cluster="prod",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_tasks_total{cluster="prod",kind="restore",result="dead"}', values: '0x6 1x20' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsRestoreFailed",alertstate="firing"}', eval_time: 5m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsRestoreFailed",alertstate="firing"}',
          eval_time: 12m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsRestoreFailed",alertstate="firing",cluster="prod",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_next_tick_timestamp_seconds{cluster="prod",kind="full"}', values: '60x40' }
      - { series: 'etcdops_next_tick_timestamp_seconds{cluster="prod",kind="defrag"}', values: '0x40' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsTickMissed",alertstate="firing"}', eval_time: 15m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsTickMissed",alertstate="firing"}',
          eval_time: 30m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsTickMissed",alertstate="firing",cluster="prod",kind="full",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_queue_tasks{kind="verify"}', values: '2x140' }
      - { series: 'etcdops_tasks_total{kind="verify",cluster="prod",result="done"}', values: '5x140' }
      - { series: 'etcdops_queue_tasks{kind="delta"}', values: '1x140' }
      - { series: 'etcdops_tasks_total{kind="delta",cluster="prod",result="done"}', values: '0+1x140' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsQueueStands",alertstate="firing"}', eval_time: 30m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsQueueStands",alertstate="firing"}',
          eval_time: 130m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsQueueStands",alertstate="firing",kind="verify",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_host_files_failing{cluster="prod"}', values: '0x5 1x20' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsHostFilesFail",alertstate="firing"}', eval_time: 8m, exp_samples: [] }
      - expr: 'ALERTS{alertname="EtcdOpsHostFilesFail",alertstate="firing"}'
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="EtcdOpsHostFilesFail",alertstate="firing",cluster="prod",severity="warning"}'
            value: 1
  - interval: 1m
    input_series:
      - { series: 'etcdops_spool_free_bytes{instance="a"}', values: '9e9x5 3e9x20' }
      - { series: 'etcdops_last_bytes{cluster="prod",kind="full"}', values: '2e9x25' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsSpoolShort",alertstate="firing"}', eval_time: 4m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsSpoolShort",alertstate="firing"}',
          eval_time: 20m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsSpoolShort",alertstate="firing",instance="a",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_witness_disagreements_total{cluster="prod"}', values: '0x6 1x20' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsMembersDisagree",alertstate="firing"}', eval_time: 5m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsMembersDisagree",alertstate="firing"}',
          eval_time: 12m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsMembersDisagree",alertstate="firing",cluster="prod",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'up{job="etcd-ops",instance="a"}', values: '1x5 0x20' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsServiceDown",alertstate="firing"}', eval_time: 4m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsServiceDown",alertstate="firing"}',
          eval_time: 15m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsServiceDown",alertstate="firing",instance="a",job="etcd-ops",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_build_info{name="watcher",instance="a"}', values: '1x5 _x20 stale _x20' }
      - { series: 'etcdops_build_info{name="watcher",instance="b"}', values: '_x6 1x40' }
      - { series: 'etcdops_build_info{name="uploader",instance="c"}', values: '1x5 stale _x40' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsServiceGone",alertstate="firing"}', eval_time: 12m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsServiceGone",alertstate="firing"}',
          eval_time: 30m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsServiceGone",alertstate="firing",name="uploader",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_nats_connected{instance="a",account="core"}', values: '1x5 0x20' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsNatsAway",alertstate="firing"}', eval_time: 4m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsNatsAway",alertstate="firing"}',
          eval_time: 15m,
          exp_samples:
            [
              {
                labels: 'ALERTS{account="core",alertname="EtcdOpsNatsAway",alertstate="firing",instance="a",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_clusters_unreadable{instance="a"}', values: '0x5 1x60' }
      - { series: 'etcdops_task_failures_total{instance="b",code="BUS_VERSION_UNKNOWN"}', values: '0x5 1+1x60' }
      - { series: 'etcdops_task_failures_total{instance="c",code="STORE_DENIED"}', values: '0x5 1+1x60' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsVersionBehind",alertstate="firing"}', eval_time: 20m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsVersionBehind",alertstate="firing"}',
          eval_time: 50m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsVersionBehind",alertstate="firing",instance="a",severity="warning"}',
                value: 1,
              },
              {
                labels: 'ALERTS{alertname="EtcdOpsVersionBehind",alertstate="firing",instance="b",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_notifications_total{result="dropped"}', values: '0x6 1x20' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsNotificationsDropped",alertstate="firing"}', eval_time: 5m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="EtcdOpsNotificationsDropped",alertstate="firing"}',
          eval_time: 12m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="EtcdOpsNotificationsDropped",alertstate="firing",severity="warning"}',
                value: 1,
              },
            ],
        }
  - interval: 1m
    input_series:
      - { series: 'etcdops_cluster_certificate_expiry_days{cluster="prod",certificate="client"}', values: '31x5 29x20' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="EtcdOpsCertificateExpires",alertstate="firing"}', eval_time: 4m, exp_samples: [] }
      - expr: 'ALERTS{alertname="EtcdOpsCertificateExpires",alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="EtcdOpsCertificateExpires",alertstate="firing",cluster="prod",certificate="client",severity="warning"}'
            value: 1
