# Stops the StatefulSet and replaces the data of all members, after its plan is approved.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: restore
  namespace: shop
spec:
  backupName: etcd
  restore:
    statefulSetName: etcd
    # Default: the newest state, or the last one before all volumes were lost.
    # to: { time: '2026-12-01T10:00:00Z' }
