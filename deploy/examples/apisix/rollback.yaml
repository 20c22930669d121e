# Rolls back to a point in time. It covers the whole configuration, because routes refer to upstreams, services and plugin configurations.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: rollback
  namespace: apisix
spec:
  backupName: etcd
  rollback:
    prefix: /apisix/
    to: { time: '2026-12-01T10:00:00Z' }
