# Recovers the deleted namespace `shop` of one tenant. The other tenants are not affected.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: undelete-shop
  namespace: kamaji-system
spec:
  backupName: kamaji-etcd
  undelete:
    # The prefix is a slash followed by .status.storage.setup.schema of the TenantControlPlane.
    registryPrefix: /tenant-a
    namespaces: [shop]
