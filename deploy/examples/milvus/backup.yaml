# For the release `milvus` of the chart milvus/milvus, in the namespace milvus. README.md has the runbook.
# This is the metadata alone: the vectors are files in Milvus' own bucket.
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
  # The closer the restored metadata is to the present, the better it matches the segment files.
  deltaPeriod: 5s
  # Older moments refer to files that Milvus has removed.
  retention: { pointInTimeWindow: 2d, keepDaily: 7 }
  maintenance:
    defrag: { schedule: '0 3 * * 0' }
