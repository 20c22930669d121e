apiVersion: apps/v1
kind: Deployment
metadata:
  name: garbage-collector
  labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: garbage-collector }
spec:
  replicas: 1
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: garbage-collector }
  strategy:
    type: RollingUpdate
    # maxUnavailable is 0, because the Deployment would otherwise count as available while its only pod is down.
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  template:
    metadata:
      labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: garbage-collector }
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
            matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: garbage-collector }
      containers:
        - name: garbage-collector
          image: etcd-ops
          args: [service, garbage-collector]
          envFrom:
            - configMapRef: { name: settings }
          env:
            - { name: ETCD_OPS_NATS_NKEY_FILE, value: /users/garbage-collector/user.nk }
          ports:
            - { name: http, containerPort: 9100 }
          startupProbe: { httpGet: { path: /livez, port: http }, periodSeconds: 2, failureThreshold: 30 }
          livenessProbe:
            { httpGet: { path: /livez, port: http }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 5, timeoutSeconds: 5 }
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 384Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: nats-garbage-collector, mountPath: /users/garbage-collector, readOnly: true }
            - { name: store, mountPath: /store, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            - { name: state, mountPath: /state }
            - { name: spool, mountPath: /spool }
      volumes:
        - { name: nats-garbage-collector, secret: { secretName: nats-garbage-collector, defaultMode: 0440 } }
        - { name: store, secret: { secretName: store, defaultMode: 0440 } }
        - { name: tmp, emptyDir: { sizeLimit: 256Mi } }
        - { name: state, emptyDir: { sizeLimit: 64Mi } }
        - { name: spool, emptyDir: { sizeLimit: 64Mi } }
