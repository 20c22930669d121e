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
    # Without `to`, the task restores the latest state. If all volumes were lost, it restores the last state before that loss.
    # to: { time: '2026-12-01T10:00:00Z' }
