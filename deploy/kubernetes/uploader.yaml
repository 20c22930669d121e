# The uploader keeps each full snapshot in the volume `spool` until the snapshot is uploaded.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: uploader
  labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: uploader }
spec:
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: uploader }
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxUnavailable: 1, maxSurge: 1 }
  template:
    metadata:
      labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: uploader }
    spec:
      serviceAccountName: etcd-ops
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: uploader }
      containers:
        - name: uploader
          image: etcd-ops
          args: [service, uploader]
          envFrom:
            - configMapRef: { name: settings }
          env:
            - { name: ETCD_OPS_NATS_NKEY_FILE, value: /users/uploader/user.nk }
            # The service rejects tasks that would exceed this limit and get the pod evicted. Keep it equal to the sizeLimit of `spool`.
            - { name: ETCD_OPS_SPOOL_SIZE_LIMIT, value: 64Gi }
            - name: ETCD_OPS_EPHEMERAL_STORAGE_LIMIT
              valueFrom: { resourceFieldRef: { resource: limits.ephemeral-storage, divisor: '1' } }
          ports:
            - { name: http, containerPort: 9100 }
          startupProbe: { httpGet: { path: /livez, port: http }, periodSeconds: 2, failureThreshold: 30 }
          livenessProbe:
            { httpGet: { path: /livez, port: http }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 5, timeoutSeconds: 5 }
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: nats-uploader, mountPath: /users/uploader, readOnly: true }
            - { name: store, mountPath: /store, readOnly: true }
            - { name: etcd, mountPath: /etcd, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            - { name: state, mountPath: /state }
            - { name: spool, mountPath: /spool }
      volumes:
        - { name: nats-uploader, secret: { secretName: nats-uploader, defaultMode: 0440 } }
        - { name: store, secret: { secretName: store, defaultMode: 0440 } }
        - { name: etcd, secret: { secretName: etcd-client, defaultMode: 0440, optional: true } }
        - { name: tmp, emptyDir: { sizeLimit: 256Mi } }
        - { name: state, emptyDir: { sizeLimit: 64Mi } }
        - { name: spool, emptyDir: { sizeLimit: 64Gi } }
