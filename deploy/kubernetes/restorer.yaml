apiVersion: apps/v1
kind: Deployment
metadata:
  name: restorer
  labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: restorer }
spec:
  replicas: 1
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: restorer }
  strategy:
    # Only one node at a time can use the volume claim.
    type: Recreate
  template:
    metadata:
      labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: restorer }
    spec:
      serviceAccountName: etcd-ops
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      # Only one node at a time can mount the volume claim, so all replicas run on the same node.
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: restorer }
      containers:
        - name: restorer
          image: etcd-ops
          args: [service, restorer]
          envFrom:
            - configMapRef: { name: settings }
          env:
            - { name: ETCD_OPS_NATS_NKEY_FILE, value: /users/restorer/user.nk }
            - { name: ETCD_OPS_NATS_OPS_NKEY_FILE, value: /users/restorer-ops/user.nk }
            - { name: ETCD_OPS_RESTORE_ROOTS, value: /restored }
            # Temporary files go to /spool, because an undelete decompresses a whole database, and the kubelet evicts a pod whose /tmp is
            # full.
            - { name: TMPDIR, value: /spool }
            # The service rejects tasks that would exceed this limit and get the pod evicted. Keep it equal to the sizeLimit of `spool`.
            - { name: ETCD_OPS_SPOOL_SIZE_LIMIT, value: 64Gi }
            - name: ETCD_OPS_EPHEMERAL_STORAGE_LIMIT
              valueFrom: { resourceFieldRef: { resource: limits.ephemeral-storage, divisor: '1' } }
            # To allow writes by `undelete --nats` and the console (docs/operations/undelete.md), uncomment the next line. Also add a mount
            # and a volume like writer-prod for each cluster, with its endpoints and credentials.
            # - { name: ETCD_OPS_UNDELETE_AUTH_DIR, value: /writers }
          ports:
            - { name: http, containerPort: 9100 }
          startupProbe: { httpGet: { path: /livez, port: http }, periodSeconds: 2, failureThreshold: 30 }
          livenessProbe:
            { httpGet: { path: /livez, port: http }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 5, timeoutSeconds: 5 }
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            # An undelete indexes all keys, and a database of 2 GB can hold over ten million.
            limits: { memory: 3Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: nats-restorer, mountPath: /users/restorer, readOnly: true }
            - { name: nats-restorer-ops, mountPath: /users/restorer-ops, readOnly: true }
            - { name: store, mountPath: /store, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            - { name: state, mountPath: /state }
            - { name: spool, mountPath: /spool }
            - { name: restored, mountPath: /restored }
            # - { name: writer-prod, mountPath: /writers/prod, readOnly: true }
      volumes:
        - { name: nats-restorer, secret: { secretName: nats-restorer, defaultMode: 0440 } }
        - { name: nats-restorer-ops, secret: { secretName: nats-restorer-ops, defaultMode: 0440 } }
        - { name: store, secret: { secretName: store, defaultMode: 0440 } }
        - { name: tmp, emptyDir: { sizeLimit: 256Mi } }
        - { name: state, emptyDir: { sizeLimit: 64Mi } }
        - { name: spool, emptyDir: { sizeLimit: 64Gi } }
        - { name: restored, persistentVolumeClaim: { claimName: restored } }
        # - { name: writer-prod, secret: { secretName: writer-prod, defaultMode: 0440 } }
---
# Restores that are requested over NATS are written to this volume. Copy the data directories from here to the etcd members.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: restored
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 64Gi } }
