# Rolls one tenant back to a point in time. The other tenants are not affected.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: rollback-tenant-a
  namespace: kamaji-system
spec:
  backupName: kamaji-etcd
  rollback:
    # Keep the trailing slash. Without it, the prefix would also match a tenant such as tenant-ab.
    prefix: /tenant-a/
    registryPrefix: /tenant-a
    to: { time: '2026-12-01T10:00:00Z' }
