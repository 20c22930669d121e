# Recovers the most recently deleted keys under /orders/ while etcd keeps running. The task waits until you approve its plan.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: undelete-orders
  namespace: shop
spec:
  backupName: etcd
  undelete: { prefix: /orders/ }
