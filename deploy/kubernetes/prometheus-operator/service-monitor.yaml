apiVersion: v1
kind: Service
metadata:
  name: metrics
  labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: metrics }
spec:
  clusterIP: None
  selector: { app.kubernetes.io/name: etcd-ops }
  ports:
    - { name: http, port: 9100, targetPort: http }
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: etcd-ops
spec:
  # This sets the label `job` to `etcd-ops`, which the alert rules expect, instead of the name of the Service.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: metrics }
  endpoints:
    - port: http
      path: /metrics
      interval: 15s
      # The operator gives each target the label `endpoint`, which would replace the etcd member's address in the metrics of certificates.
      honorLabels: true
