# Backs up the etcd of a Talos cluster to S3, from its control-plane nodes. THIS EXAMPLE HAS NOT BEEN TESTED ON TALOS.
#
#   1. Set the image, the bucket and its region, and the name of the cluster.
#   2. Put the bucket's access keys in the Secret.
#   3. Run `age-keygen -o key.txt`, and set its public key in --encryption-recipients. Keep key.txt safe, because restores need it.
#   4. kubectl apply -f talos.yaml
#
# As with control-plane.yaml, one pod backs up the cluster, and the other pods are standbys. Do not change the namespace, because it is the
# only one that Talos exempts from pod security admission by default.
#
# Sources in github.com/siderolabs/talos: internal/app/machined/pkg/controllers/k8s/render_secrets_static_pod.go for the files and their
# owner, controllers/etcd/spec.go for the address, and pkg/machinery/config/types/k8s/admission_control.go for the exemption.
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
        # The pod runs as the API server's user, because only that user can read the API server's certificates.
        runAsNonRoot: true
        runAsUser: 65534
        runAsGroup: 65534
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
            - --cert=/pki/etcd-client.crt
            - --key=/pki/etcd-client.key
            - --store-credentials-dir=/store
            - --state-dir=/state/daemon
            - --http=127.0.0.1:9379
          # These environment variables are for `kubectl exec`. Commands read the daemon's settings from the state directory, and also keep
          # temporary files there, because the root file system is read-only and /tmp is too small for a database.
          env:
            - { name: ETCD_OPS_STATE_DIR, value: /state/daemon }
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
            - { name: certificate, mountPath: /pki/etcd-client.crt, readOnly: true }
            - { name: key, mountPath: /pki/etcd-client.key, readOnly: true }
            - { name: store, mountPath: /store, readOnly: true }
            - { name: state, mountPath: /state }
            - { name: tmp, mountPath: /tmp }
      volumes:
        # The pod uses the API server's certificates, because the SELinux policy of Talos denies pods access to /system/secrets/etcd. The
        # files are mounted individually, because their directory also holds the API server's other keys. They have no `type`, because the
        # kubelet cannot see /system to check it.
        - { name: ca-certificate, hostPath: { path: /system/secrets/kubernetes/kube-apiserver/etcd-client-ca.crt } }
        - { name: certificate, hostPath: { path: /system/secrets/kubernetes/kube-apiserver/etcd-client.crt } }
        - { name: key, hostPath: { path: /system/secrets/kubernetes/kube-apiserver/etcd-client.key } }
        - { name: store, secret: { secretName: etcd-ops-store } }
        # This volume needs disk space for twice the size of the database. Changes that are not yet uploaded are lost with the pod. A
        # hostPath would keep them, but would be owned by root.
        - { name: state, emptyDir: {} }
        - { name: tmp, emptyDir: { sizeLimit: 256Mi } }
