# Backs up the etcd of the Helm release `milvus` (chart milvus/milvus) in the namespace milvus. README.md has the runbook.
# The backup contains only metadata. The vectors are files in Milvus' own bucket.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdBackup
metadata:
  name: etcd
  namespace: milvus
spec:
  etcd:
    endpoints:
      - http://milvus-etcd-0.milvus-etcd-headless.milvus.svc.cluster.local:2379
      - http://milvus-etcd-1.milvus-etcd-headless.milvus.svc.cluster.local:2379
      - http://milvus-etcd-2.milvus-etcd-headless.milvus.svc.cluster.local:2379
  # Changes are uploaded often, because the more recent the restored metadata is, the better it matches the segment files.
  deltaPeriod: 5s
  # The retention is short, because older metadata refers to segment files that Milvus has already deleted.
  retention: { pointInTimeWindow: 2d, keepDaily: 7 }
  maintenance:
    defrag: { schedule: '0 3 * * 0' }
  # Tasks and test restores need the private key of the store's backups. Remove this line if the backups are not encrypted.
  encryption: { identity: { secretName: backup-key } }
