# Brings the namespace shop of one tenant back. The other tenants are not touched.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: undelete-shop
  namespace: kamaji-system
spec:
  backupName: kamaji-etcd
  undelete:
    # A slash, and .status.storage.setup.schema of the TenantControlPlane.
    registryPrefix: /tenant-a
    namespaces: [shop]
