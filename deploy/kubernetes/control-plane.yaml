# Backs up the etcd of a kubeadm cluster to S3, from its control-plane nodes. Nothing else has to be installed.
#
#   1. Set the image, the bucket and its region, and the name of the cluster.
#   2. Put the bucket's access keys in the Secret.
#   3. Run `age-keygen -o key.txt`, and set its public key in --encryption-recipients. Keep key.txt safe, because restores need it.
#   4. kubectl apply -f control-plane.yaml
#
# One pod backs up the whole cluster, and the pods on the other nodes are standbys. Failover to a standby is immediate after a clean
# shutdown, and takes a few minutes after a node failure. Each pod's /readyz shows whether it is active or a standby.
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
      # The pod uses the host network, because etcd listens on loopback, and backups must not depend on the cluster's network or DNS.
      hostNetwork: true
      dnsPolicy: Default
      terminationGracePeriodSeconds: 60
      securityContext:
        # The pod runs as root, because only root can read kubeadm's private keys.
        runAsUser: 0
        runAsGroup: 0
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: etcd-ops
          image: registry.example.com/etcd-ops:0.12.0
          args:
            - snapshot
            - --standby
            - --storage-provider=S3
            - --bucket=etcd-backups
            - --store-region=eu-central-1
            # For an S3 service other than Amazon S3, add: - --store-endpoint=https://s3.example.com
            - --cluster-name=kubernetes
            # A new repository needs one of these two lines. With the second, the bucket receives all Secrets in plain text.
            # - --encryption-recipients=age1...
            # - --no-encrypt
            - --schedule=@daily
            - --enable-compression
            - --compression-policy=zstd
            # Every revision within this period can be restored. Before that, the last 240 full snapshots are kept.
            - --point-in-time-window=10d
            # Defragmentation is off, because it blocks the member. To enable it, choose a quiet time, such as 0 3 * * 0.
            - --defrag-schedule=never
            - --endpoints=https://127.0.0.1:2379
            - --cacert=/pki/ca.crt
            - --cert=/pki/healthcheck-client.crt
            - --key=/pki/healthcheck-client.key
            - --store-credentials-dir=/store
            - --state-dir=/state
            - --http=127.0.0.1:9379
            # To also back up each node's certificates, keys and manifests, uncomment these two lines, and the mount and volume `kubernetes`
            # below.
            # - --with-files=/etc/kubernetes
            # - --files-recipients=age1...
          # These environment variables are for `kubectl exec`. Commands read the daemon's settings from the state directory, and also keep
          # temporary files there, because the root file system is read-only and /tmp is too small for a database.
          env:
            - { name: ETCD_OPS_STATE_DIR, value: /state }
            - { name: ETCD_OPS_CACHE_DIR, value: /state/command-cache }
            - { name: ETCD_OPS_TEMP_DIR, value: /state }
            # This variable is for the daemon. Backups to an existing repository continue without the choice.
            - { name: ETCD_OPS_REQUIRE_ENCRYPTION_CHOICE, value: 'true' }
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
        # The files are mounted individually, because their directory also holds the key of etcd's CA. Renewed certificates are visible in
        # the pod, because `kubeadm certs renew` overwrites the files in place (WriteCert in client-go).
        - { name: ca-certificate, hostPath: { path: /etc/kubernetes/pki/etcd/ca.crt, type: File } }
        - { name: certificate, hostPath: { path: /etc/kubernetes/pki/etcd/healthcheck-client.crt, type: File } }
        - { name: key, hostPath: { path: /etc/kubernetes/pki/etcd/healthcheck-client.key, type: File } }
        - { name: store, secret: { secretName: etcd-ops-store } }
        # This directory holds the changes that are not yet uploaded. It needs free disk space for twice the size of the database.
        - { name: state, hostPath: { path: /var/lib/etcd-ops, type: DirectoryOrCreate } }
        - { name: tmp, emptyDir: { sizeLimit: 256Mi } }
        # - { name: kubernetes, hostPath: { path: /etc/kubernetes, type: Directory } }
