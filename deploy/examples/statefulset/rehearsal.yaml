# This recovery drill restores the backups from backup.yaml into an etcd in another namespace or Kubernetes cluster. It writes nothing to
# their bucket. The target etcd does not need an EtcdBackup.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdStore
metadata:
  name: production
  namespace: rehearsal
spec:
  # Use the same bucket, prefix and endpoint as production's store.
  provider: S3
  bucket: etcd-backups
  region: eu-central-1
  # This Secret contains AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY of an access key with only list and read permissions.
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
      # This Secret contains the private key. Remove the line if the backups are not encrypted.
      identity: { secretName: backup-key }
