# Restores the last state before the loss. Stop all Deployments of Milvus first.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: restore
  namespace: milvus
spec:
  backupName: etcd
  restore: { statefulSetName: milvus-etcd }
