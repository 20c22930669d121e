# This example is not part of the kustomization. It checks the data directory of an etcd member before etcd starts, and restores the data
# from the backups if necessary.
apiVersion: v1
kind: Service
metadata:
  name: etcd
spec:
  clusterIP: None
  # The members must be able to resolve each other's names before they are ready.
  publishNotReadyAddresses: true
  selector: { app: etcd }
  ports:
    - { name: client, port: 2379, targetPort: client }
    - { name: peer, port: 2380, targetPort: peer }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: etcd
spec:
  replicas: 1
  serviceName: etcd
  selector:
    matchLabels: { app: etcd }
  template:
    metadata:
      labels: { app: etcd }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      initContainers:
        - name: ensure
          image: registry.example.com/etcd-ops:0.12.0
          # If backup files are missing and you accept an older state, add --allow-older for one start (docs/operations/restore.md).
          args:
            - ensure
            - --yes
            - --allow-new
            - --data-dir=/var/lib/etcd/data
            - --storage-provider=S3
            - --bucket=etcd-backups
            - --store-region=eu-central-1
            - --store-credentials-dir=/store
            - --cluster-name=prod
            - --name=etcd-0
            - --initial-cluster=etcd-0=http://etcd-0.etcd:2380
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 1Gi }
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/etcd }
            - { name: store, mountPath: /store, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      containers:
        - name: etcd
          image: quay.io/coreos/etcd:v3.5.36
          command:
            - etcd
            - --name=etcd-0
            - --data-dir=/var/lib/etcd/data
            - --initial-cluster=etcd-0=http://etcd-0.etcd:2380
            - --initial-advertise-peer-urls=http://etcd-0.etcd:2380
            - --listen-peer-urls=http://0.0.0.0:2380
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://etcd-0.etcd:2379
          ports:
            - { name: client, containerPort: 2379 }
            - { name: peer, containerPort: 2380 }
          # /livez does not require a leader: a member must not be restarted because the quorum is lost.
          startupProbe: { httpGet: { path: /livez, port: client }, periodSeconds: 5, failureThreshold: 60 }
          livenessProbe: { httpGet: { path: /livez, port: client }, periodSeconds: 10, timeoutSeconds: 5 }
          readinessProbe: { httpGet: { path: /readyz, port: client }, periodSeconds: 5, timeoutSeconds: 5 }
          resources:
            requests: { cpu: 200m, memory: 512Mi }
            limits: { memory: 2Gi }
          securityContext: *restricted
          volumeMounts:
            - { name: data, mountPath: /var/lib/etcd }
      volumes:
        - { name: store, secret: { secretName: store, defaultMode: 0440 } }
        - { name: tmp, emptyDir: { sizeLimit: 64Mi } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 16Gi } }
