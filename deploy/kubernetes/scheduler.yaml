# The scheduler has two replicas, so that scheduled tasks start on time when a node fails. Each task is still started only once.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: scheduler
  labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: scheduler }
spec:
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: scheduler }
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxUnavailable: 1, maxSurge: 1 }
  template:
    metadata:
      labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: scheduler }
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
            matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: scheduler }
      containers:
        - name: scheduler
          image: etcd-ops
          args: [service, scheduler]
          envFrom:
            - configMapRef: { name: settings }
          env:
            - { name: ETCD_OPS_NATS_NKEY_FILE, value: /users/scheduler/user.nk }
          ports:
            - { name: http, containerPort: 9100 }
          startupProbe: { httpGet: { path: /livez, port: http }, periodSeconds: 2, failureThreshold: 30 }
          livenessProbe:
            { httpGet: { path: /livez, port: http }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 5, timeoutSeconds: 5 }
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: nats-scheduler, mountPath: /users/scheduler, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            - { name: state, mountPath: /state }
            - { name: spool, mountPath: /spool }
      volumes:
        - { name: nats-scheduler, secret: { secretName: nats-scheduler, defaultMode: 0440 } }
        - { name: tmp, emptyDir: { sizeLimit: 256Mi } }
        - { name: state, emptyDir: { sizeLimit: 64Mi } }
        - { name: spool, emptyDir: { sizeLimit: 64Mi } }
