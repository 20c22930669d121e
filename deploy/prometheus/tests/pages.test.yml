# Each test lists all critical alerts that fire at a time.
rule_files: [../alerts.yml]
evaluation_interval: 15s
tests:
  - name: each critical outcome pages at once, and no other level does
    interval: 15s
    input_series:
      - { series: 'etcdops_outcome{cluster="prod",outcome="current",instance="a"}', values: '2x3 3x3 0x3' }
      - { series: 'etcdops_outcome{cluster="prod",outcome="current",instance="standby"}', values: '0x11' }
      - { series: 'etcdops_outcome{cluster="prod",outcome="restorable",instance="a"}', values: '1x3 3x3 1x3' }
      - { series: 'etcdops_outcome{cluster="stage",outcome="etcd",instance="b"}', values: '0x3 3x3 2x3' }
      - { series: 'etcdops_outcome{cluster="",outcome="current",instance="a"}', values: '0x11' }
    promql_expr_test:
      - {
          expr: &pages 'group without (alertstate, severity) (ALERTS{alertstate="firing",severity="critical"})',
          eval_time: 45s,
          exp_samples: [],
        }
      - expr: *pages
        eval_time: 1m
        exp_samples:
          - { labels: '{alertname="EtcdOpsProblem",cluster="prod",outcome="current"}', value: 1 }
          - { labels: '{alertname="EtcdOpsProblem",cluster="prod",outcome="restorable"}', value: 1 }
          - { labels: '{alertname="EtcdOpsProblem",cluster="stage",outcome="etcd"}', value: 1 }
      - { expr: *pages, eval_time: 2m, exp_samples: [] }
  - name: a fleet that cannot judge its clusters pages once, also after its pods were replaced
    interval: 1m
    input_series:
      - { series: 'etcdops_outcome{cluster="a",outcome="current",instance="old"}', values: '0 stale' }
      - { series: 'etcdops_outcome{cluster="b",outcome="current",instance="old"}', values: '0 stale' }
      - { series: 'etcdops_outcome{cluster="a",outcome="current",instance="s1"}', values: '_ 0x2 stale' }
      - { series: 'etcdops_outcome{cluster="b",outcome="current",instance="s1"}', values: '_ 0x2 stale' }
      - { series: 'etcdops_outcome{cluster="",outcome="current",instance="s1"}', values: '_ 0x2 1x4 3x20' }
      - { series: 'etcdops_outcome{cluster="a",outcome="current",instance="s2"}', values: '_ 0x2 stale' }
      - { series: 'etcdops_outcome{cluster="b",outcome="current",instance="s2"}', values: '_ 0x2 stale' }
      - { series: 'etcdops_outcome{cluster="",outcome="current",instance="s2"}', values: '_ 0x2 1x4 3x20' }
    promql_expr_test:
      - { expr: *pages, eval_time: 8m, exp_samples: [] }
      - expr: *pages
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="EtcdOpsProblem",outcome="current"}', value: 1 }
  - name: each later deletion pages again, and a restart neither resolves nor repeats a page
    interval: 1m
    input_series:
      - { series: 'etcdops_outcome{cluster="prod",outcome="intact",instance="a"}', values: '0 3x4 stale _ 3x3 0x3' }
      - {
          series: 'etcdops_last_deletion_alarm_timestamp_seconds{cluster="prod",what="keys",instance="a"}',
          values: '_ 50.5 50.5 170.5x2 stale _ 170.5 530.5x9',
        }
    promql_expr_test:
      - expr: *pages
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="EtcdOpsProblem",cluster="prod",outcome="intact"}', value: 1 }
      - expr: *pages
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="EtcdOpsProblem",cluster="prod",outcome="intact"}', value: 1 }
          - { labels: '{alertname="EtcdOpsProblem",cluster="prod",outcome="intact",deletion="171"}', value: 1 }
      - expr: *pages
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="EtcdOpsProblem",cluster="prod",outcome="intact"}', value: 1 }
          - { labels: '{alertname="EtcdOpsProblem",cluster="prod",outcome="intact",deletion="171"}', value: 1 }
      - expr: *pages
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="EtcdOpsProblem",cluster="prod",outcome="intact"}', value: 1 }
          - { labels: '{alertname="EtcdOpsProblem",cluster="prod",outcome="intact",deletion="531"}', value: 1 }
      - { expr: *pages, eval_time: 13m, exp_samples: [] }
  - name: a deletion pages during the alert about a gap, and an old one that a failover reveals does not
    interval: 1m
    input_series:
      - { series: 'etcdops_outcome{cluster="prod",outcome="intact",instance="a"}', values: '0x9 3x9' }
      - {
          series: 'etcdops_last_deletion_alarm_timestamp_seconds{cluster="prod",what="keys",instance="a"}',
          values: '_x12 10x9',
        }
      - {
          series: 'etcdops_last_deletion_alarm_timestamp_seconds{cluster="prod",what="namespace",instance="a"}',
          values: '_x15 890x9',
        }
    promql_expr_test:
      - expr: *pages
        eval_time: 13m
        exp_samples:
          - { labels: '{alertname="EtcdOpsProblem",cluster="prod",outcome="intact"}', value: 1 }
      - expr: *pages
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="EtcdOpsProblem",cluster="prod",outcome="intact"}', value: 1 }
          - { labels: '{alertname="EtcdOpsProblem",cluster="prod",outcome="intact",deletion="890"}', value: 1 }
  - name: a stopped daemon pages after the limit, and a restart within the limit does not
    interval: 15s
    input_series:
      - { series: 'etcdops_outcome{cluster="stops",outcome="current",instance="a"}', values: '0x3 stale' }
      - { series: 'etcdops_outcome{cluster="restarts",outcome="current",instance="b"}', values: '0x3 stale _x18 0x20' }
      - { series: 'etcdops_outcome{cluster="fails-over",outcome="current",instance="c"}', values: '0x3 stale' }
      - { series: 'etcdops_outcome{cluster="fails-over",outcome="current",instance="d"}', values: '0x60' }
    promql_expr_test:
      - { expr: *pages, eval_time: 5m30s, exp_samples: [] }
      - expr: *pages
        eval_time: 5m45s
        exp_samples:
          - { labels: '{alertname="EtcdOpsAbsent",cluster="stops"}', value: 1 }
  - name: the only daemon pages once
    interval: 1m
    input_series:
      - { series: 'etcdops_outcome{cluster="prod",outcome="current",instance="a"}', values: '0 stale' }
    promql_expr_test:
      - expr: *pages
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="EtcdOpsAbsent",cluster="prod"}', value: 1 }
  - name: a daemon pages for as long as it is a target, and for six hours if it has disappeared
    interval: 1m
    input_series:
      - { series: 'etcdops_outcome{cluster="down",outcome="current",instance="a"}', values: '0 stale' }
      - { series: 'up{job="etcd-ops",instance="a"}', values: '1 0x400' }
      - { series: 'etcdops_outcome{cluster="gone",outcome="current",instance="b"}', values: '0 stale' }
      - { series: 'etcdops_outcome{cluster="runs",outcome="current",instance="c"}', values: '0x400' }
    promql_expr_test:
      - expr: *pages
        eval_time: 5h
        exp_samples:
          - { labels: '{alertname="EtcdOpsAbsent",cluster="down"}', value: 1 }
          - { labels: '{alertname="EtcdOpsAbsent",cluster="gone"}', value: 1 }
      - expr: *pages
        eval_time: 6h30m
        exp_samples:
          - { labels: '{alertname="EtcdOpsAbsent",cluster="down"}', value: 1 }
  - name: a fleet without schedulers pages once, although a daemon is still scraped
    interval: 1m
    input_series:
      - { series: 'etcdops_outcome{cluster="a",outcome="current",instance="s1"}', values: '0 stale' }
      - { series: 'etcdops_outcome{cluster="b",outcome="current",instance="s1"}', values: '0 stale' }
      - { series: 'etcdops_outcome{cluster="a",outcome="current",instance="s2"}', values: '0 stale' }
      - { series: 'etcdops_outcome{cluster="b",outcome="current",instance="s2"}', values: '0 stale' }
      - { series: 'etcdops_outcome{cluster="other",outcome="current",instance="daemon"}', values: '0x20' }
    promql_expr_test:
      - expr: *pages
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="EtcdOpsAbsent"}', value: 1 }
  - name: a cluster that has moved from a fleet to a daemon pages when the daemon stops
    interval: 1m
    input_series:
      - { series: 'etcdops_outcome{cluster="stays",outcome="current",instance="s"}', values: '0x20' }
      - { series: 'etcdops_outcome{cluster="moves",outcome="current",instance="s"}', values: '0 stale' }
      - { series: 'etcdops_outcome{cluster="moves",outcome="current",instance="daemon"}', values: '_ 0 stale' }
    promql_expr_test:
      - expr: *pages
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="EtcdOpsAbsent",cluster="moves"}', value: 1 }
  - name: a removed cluster does not page, even if the pods are replaced at the same time
    interval: 1m
    input_series:
      - { series: 'etcdops_outcome{cluster="stays",outcome="current",instance="old"}', values: '0 stale' }
      - { series: 'etcdops_outcome{cluster="removed",outcome="current",instance="old"}', values: '0 stale' }
      - { series: 'etcdops_outcome{cluster="stays",outcome="current",instance="new"}', values: '_ 0x20' }
      - { series: 'etcdops_outcome{cluster="last",outcome="current",instance="emptied"}', values: '0 stale' }
      - { series: 'etcdops_clusters{instance="emptied"}', values: '1 0 stale' }
    promql_expr_test:
      - { expr: *pages, eval_time: 10m, exp_samples: [] }
  - name: a Prometheus that has never scraped etcd-ops pages
    interval: 1m
    input_series:
      - { series: 'up{job="other"}', values: '1x10' }
    promql_expr_test:
      - { expr: *pages, eval_time: 4m, exp_samples: [] }
      - expr: *pages
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="EtcdOpsAbsent"}', value: 1 }
