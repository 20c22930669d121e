# Writes the keys of the newest deletion below /orders/ back into the running etcd, after its plan is approved.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: undelete-orders
  namespace: shop
spec:
  backupName: etcd
  undelete: { prefix: /orders/ }
