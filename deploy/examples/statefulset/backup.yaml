# Backs up the etcd of etcd.yaml into the store of the chart. README.md has the runbook.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdBackup
metadata:
  name: etcd
  namespace: shop
spec:
  etcd:
    # Each member by its own name, so that fulls come from a follower and each member can be defragmented.
    endpoints:
      - http://etcd-0.etcd.shop.svc:2379
      - http://etcd-1.etcd.shop.svc:2379
      - http://etcd-2.etcd.shop.svc:2379
  retention: { pointInTimeWindow: 7d, keepDaily: 30 }
  maintenance:
    # This etcd does not compact its history by itself.
    compaction: { keep: 1h }
    defrag: { schedule: '0 3 * * 0' }
