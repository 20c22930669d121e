# Restores an etcd that has lost its data or its quorum. Do not restart the APISIX gateways until the restore is complete.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: restore
  namespace: apisix
spec:
  backupName: etcd
  restore: { statefulSetName: apisix-etcd }
