# Backs up the etcd of the Helm release `apisix` (chart apisix/apisix) in the namespace apisix. README.md has the runbook.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdBackup
metadata:
  name: etcd
  namespace: apisix
spec:
  etcd:
    endpoints:
      - http://apisix-etcd-0.apisix-etcd-headless.apisix.svc.cluster.local:2379
      - http://apisix-etcd-1.apisix-etcd-headless.apisix.svc.cluster.local:2379
      - http://apisix-etcd-2.apisix-etcd-headless.apisix.svc.cluster.local:2379
    # If the chart is installed with etcd.auth.rbac.create=true, uncomment the next line.
    # auth: { username: root, password: { secretName: apisix-etcd, key: etcd-root-password } }
  retention: { pointInTimeWindow: 14d, keepDaily: 30 }
  # The chart enables etcd's automatic compaction, but only defragmentation frees the disk space.
  maintenance:
    defrag: { schedule: '0 3 * * 0' }
  # Tasks and test restores need the private key of the store's backups. Remove this line if the backups are not encrypted.
  encryption: { identity: { secretName: backup-key } }
