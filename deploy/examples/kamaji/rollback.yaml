# Makes one tenant equal to a past moment. The other tenants are not touched.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: rollback-tenant-a
  namespace: kamaji-system
spec:
  backupName: kamaji-etcd
  rollback:
    # With the last slash: without it, the tenant tenant-ab would be included.
    prefix: /tenant-a/
    registryPrefix: /tenant-a
    to: { time: '2026-12-01T10:00:00Z' }
