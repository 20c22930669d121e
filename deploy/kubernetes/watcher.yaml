# The replicas divide the clusters among themselves. If one fails, its clusters fail over to the others within ten seconds.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: watcher
  labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: watcher }
spec:
  replicas: 3
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: watcher }
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxUnavailable: 1, maxSurge: 1 }
  template:
    metadata:
      labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: watcher }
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
            matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: watcher }
      containers:
        - name: watcher
          image: etcd-ops
          args: [service, watcher]
          envFrom:
            - configMapRef: { name: settings }
          env:
            - { name: ETCD_OPS_NATS_NKEY_FILE, value: /users/watcher/user.nk }
          ports:
            - { name: http, containerPort: 9100 }
          startupProbe: { httpGet: { path: /livez, port: http }, periodSeconds: 2, failureThreshold: 30 }
          livenessProbe:
            { httpGet: { path: /livez, port: http }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          # The probe ignores the state of etcd, because an etcd that is down must not block a rollout or the drain of a node.
          readinessProbe:
            { httpGet: { path: '/readyz?exclude=clusters', port: http }, periodSeconds: 5, timeoutSeconds: 5 }
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 384Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: nats-watcher, mountPath: /users/watcher, readOnly: true }
            - { name: store, mountPath: /store, readOnly: true }
            - { name: etcd, mountPath: /etcd, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            - { name: state, mountPath: /state }
            - { name: spool, mountPath: /spool }
      volumes:
        - { name: nats-watcher, secret: { secretName: nats-watcher, defaultMode: 0440 } }
        - { name: store, secret: { secretName: store, defaultMode: 0440 } }
        - { name: etcd, secret: { secretName: etcd-client, defaultMode: 0440, optional: true } }
        - { name: tmp, emptyDir: { sizeLimit: 256Mi } }
        - { name: state, emptyDir: { sizeLimit: 64Mi } }
        - { name: spool, emptyDir: { sizeLimit: 64Mi } }
