# Restores an etcd that has lost its data or its quorum. This restores all tenants of the DataStore.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: restore
  namespace: kamaji-system
spec:
  backupName: kamaji-etcd
  restore: { statefulSetName: kamaji-etcd }
