# Restores the backups of backup.yaml into an etcd in another namespace or Kubernetes, and writes nothing to their bucket.
# That etcd needs no EtcdBackup.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdStore
metadata:
  name: production
  namespace: rehearsal
spec:
  # The bucket, prefix and endpoint are those of production's store.
  provider: S3
  bucket: etcd-backups
  region: eu-central-1
  # This Secret has AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY of a key that may only list and read.
  credentials: { secretName: production-reader }
---
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: rehearsal
  namespace: rehearsal
spec:
  restore:
    statefulSetName: etcd
    source:
      store: { name: production }
      # This is <namespace>_<name> of production's EtcdBackup.
      repository: shop_etcd
      # Encrypted backups need their private key.
      # identity: { secretName: backup-key }
