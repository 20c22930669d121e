# This Job creates the NATS streams and registers the clusters. The name of its ConfigMap depends on the content of clusters.yaml, so a
# change runs the Job again. Delete the finished Job first, or wait until `ttlSecondsAfterFinished` has deleted it.
apiVersion: batch/v1
kind: Job
metadata:
  name: apply
  labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: apply }
spec:
  backoffLimit: 20
  ttlSecondsAfterFinished: 60
  template:
    metadata:
      labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: apply }
    spec:
      restartPolicy: OnFailure
      serviceAccountName: etcd-ops
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: apply
          image: etcd-ops
          args:
            - apply
            - --config=/config/clusters.yaml
            - --wait=10m
            - --nats=$(ETCD_OPS_NATS_URL)
            - --nats-nkey=/users/operator/user.nk
            - --nats-ops-nkey=/users/operator-ops/user.nk
            - --replicas=$(NATS_REPLICAS)
          env:
            - name: ETCD_OPS_NATS_URL
              valueFrom: { configMapKeyRef: { name: settings, key: ETCD_OPS_NATS_URL } }
            - name: NATS_REPLICAS
              valueFrom: { configMapKeyRef: { name: settings, key: NATS_REPLICAS } }
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: clusters, mountPath: /config, readOnly: true }
            - { name: nats-operator, mountPath: /users/operator, readOnly: true }
            - { name: nats-operator-ops, mountPath: /users/operator-ops, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: clusters, configMap: { name: clusters } }
        - { name: nats-operator, secret: { secretName: nats-operator, defaultMode: 0440 } }
        - { name: nats-operator-ops, secret: { secretName: nats-operator-ops, defaultMode: 0440 } }
        - { name: tmp, emptyDir: { sizeLimit: 64Mi } }
