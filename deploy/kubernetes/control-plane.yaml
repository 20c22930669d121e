# Backs up the etcd of a kubeadm cluster to S3, from its control-plane nodes. Nothing else has to be installed.
#
#   1. Set the image, the bucket with its region, and the name of the cluster.
#   2. Put the keys of the bucket into the secret.
#   3. kubectl apply -f control-plane.yaml
#
# One pod backs the whole cluster up. Those of the other nodes stand by, and one of them takes over when it is gone: at once after a clean stop,
# within some minutes after the loss of its node. /readyz of each says which it does.
apiVersion: v1
kind: Secret
metadata:
  name: etcd-ops-store
  namespace: kube-system
stringData:
  accessKeyID: CHANGE-ME
  secretAccessKey: CHANGE-ME
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: etcd-ops
  namespace: kube-system
  labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: control-plane }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: control-plane }
  template:
    metadata:
      labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: control-plane }
    spec:
      nodeSelector: { node-role.kubernetes.io/control-plane: '' }
      tolerations:
        - { operator: Exists }
      priorityClassName: system-node-critical
      automountServiceAccountToken: false
      enableServiceLinks: false
      # etcd listens on loopback, and backups must not need the cluster's own network and DNS.
      hostNetwork: true
      dnsPolicy: Default
      terminationGracePeriodSeconds: 60
      securityContext:
        # The keys of kubeadm are readable by root alone.
        runAsUser: 0
        runAsGroup: 0
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: etcd-ops
          image: registry.example.com/etcd-ops:0.9.0
          args:
            - snapshot
            - --standby
            - --storage-provider=S3
            - --bucket=etcd-backups
            - --store-region=eu-central-1
            # For a service other than Amazon's: - --store-endpoint=https://s3.example.com
            - --cluster-name=kubernetes
            - --schedule=@daily
            - --enable-compression
            - --compression-policy=zstd
            # Every revision of this time stays restorable; of earlier days, the last 240 fulls.
            - --point-in-time-window=10d
            # A member serves no request while it is defragmented, so choose a quiet time yourself, such as 0 3 * * 0.
            - --defrag-schedule=never
            - --endpoints=https://127.0.0.1:2379
            - --cacert=/pki/ca.crt
            - --cert=/pki/healthcheck-client.crt
            - --key=/pki/healthcheck-client.key
            - --store-credentials-dir=/store
            - --state-dir=/state
            - --http=127.0.0.1:9379
            # Also the certificates, keys and manifests of each node: these two lines, and the mount and the volume `kubernetes` below.
            # - --with-files=/etc/kubernetes
            # - --files-recipients=age1...
          # For `kubectl exec`: commands find the daemon's settings there, and the root is read-only and /tmp too small for a database.
          env:
            - { name: ETCD_OPS_STATE_DIR, value: /state }
            - { name: ETCD_OPS_CACHE_DIR, value: /state/command-cache }
            - { name: ETCD_OPS_TEMP_DIR, value: /state }
          startupProbe:
            { httpGet: { host: 127.0.0.1, port: 9379, path: /livez }, periodSeconds: 5, failureThreshold: 60 }
          livenessProbe:
            {
              httpGet: { host: 127.0.0.1, port: 9379, path: /livez },
              periodSeconds: 10,
              timeoutSeconds: 5,
              failureThreshold: 6,
            }
          readinessProbe:
            { httpGet: { host: 127.0.0.1, port: 9379, path: /readyz }, periodSeconds: 10, timeoutSeconds: 5 }
          resources:
            requests: { cpu: 100m, memory: 256Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: ca-certificate, mountPath: /pki/ca.crt, readOnly: true }
            - { name: certificate, mountPath: /pki/healthcheck-client.crt, readOnly: true }
            - { name: key, mountPath: /pki/healthcheck-client.key, readOnly: true }
            - { name: store, mountPath: /store, readOnly: true }
            - { name: state, mountPath: /state }
            - { name: tmp, mountPath: /tmp }
            # - { name: kubernetes, mountPath: /etc/kubernetes, readOnly: true }
      volumes:
        # File by file: the folder also holds the key of etcd's CA. `kubeadm certs renew` writes into these files (WriteCert in client-go).
        - { name: ca-certificate, hostPath: { path: /etc/kubernetes/pki/etcd/ca.crt, type: File } }
        - { name: certificate, hostPath: { path: /etc/kubernetes/pki/etcd/healthcheck-client.crt, type: File } }
        - { name: key, hostPath: { path: /etc/kubernetes/pki/etcd/healthcheck-client.key, type: File } }
        - { name: store, secret: { secretName: etcd-ops-store } }
        # Changes that are not stored yet, and room for twice the database.
        - { name: state, hostPath: { path: /var/lib/etcd-ops, type: DirectoryOrCreate } }
        - { name: tmp, emptyDir: { sizeLimit: 256Mi } }
        # - { name: kubernetes, hostPath: { path: /etc/kubernetes, type: Directory } }
