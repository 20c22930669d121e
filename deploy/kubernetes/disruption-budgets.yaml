# Only services with several pods have a disruption budget, because a budget for a single pod would block draining its node. Pods that are
# not ready can always be evicted. Otherwise they would block a drain too, for example while NATS is unavailable.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: scheduler
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: scheduler }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: watcher
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: watcher }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: uploader
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: uploader }
