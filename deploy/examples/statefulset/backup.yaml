# Backs up the etcd from etcd.yaml to the store that the Helm chart created. README.md has the runbook.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdBackup
metadata:
  name: etcd
  namespace: shop
spec:
  etcd:
    # Each member is listed separately, so that full snapshots can be taken from a follower and every member can be defragmented.
    endpoints:
      - http://etcd-0.etcd.shop.svc:2379
      - http://etcd-1.etcd.shop.svc:2379
      - http://etcd-2.etcd.shop.svc:2379
  retention: { pointInTimeWindow: 7d, keepDaily: 30 }
  maintenance:
    # This etcd has no automatic compaction, so etcd-ops compacts its history.
    compaction: { keep: 1h }
    defrag: { schedule: '0 3 * * 0' }
  # Tasks and test restores need the private key of the store's backups. Remove this line if the backups are not encrypted.
  encryption: { identity: { secretName: backup-key } }
