# Recovers the routes that were deleted most recently. The gateways load them as new routes, without a restart.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdTask
metadata:
  name: undelete-routes
  namespace: apisix
spec:
  backupName: etcd
  undelete: { prefix: /apisix/routes/ }
