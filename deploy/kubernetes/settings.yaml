# These settings apply to all services. The settings of an individual service are in its own manifest.
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  ETCD_OPS_NATS_URL: nats://nats.nats.svc:4222
  ETCD_OPS_LOG_LEVEL: info
  # This is the number of replicas of each stream. Use 3 for a three-node NATS, and 1 for a single server.
  NATS_REPLICAS: '3'
---
# The services do not need access to the Kubernetes API.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcd-ops
automountServiceAccountToken: false
