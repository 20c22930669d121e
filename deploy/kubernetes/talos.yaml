# Backs up the etcd of a Talos cluster to S3, from its control-plane nodes. THIS EXAMPLE WAS NOT RUN ON TALOS.
#
#   1. Set the image, the bucket with its region, and the name of the cluster.
#   2. Put the keys of the bucket into the secret.
#   3. kubectl apply -f talos.yaml
#
# As with control-plane.yaml, one pod backs the cluster up, and the others stand by. Keep the namespace: it is the only one that Talos
# exempts from pod security by default.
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
      # etcd listens on loopback, and backups must not need the cluster's own network and DNS.
      hostNetwork: true
      dnsPolicy: Default
      terminationGracePeriodSeconds: 60
      securityContext:
        # Only the API server's user may read its files.
        runAsNonRoot: true
        runAsUser: 65534
        runAsGroup: 65534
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
            - --cert=/pki/etcd-client.crt
            - --key=/pki/etcd-client.key
            - --store-credentials-dir=/store
            - --state-dir=/state/daemon
            - --http=127.0.0.1:9379
          # For `kubectl exec`: commands find the daemon's settings there, and the root is read-only and /tmp too small for a database.
          env:
            - { name: ETCD_OPS_STATE_DIR, value: /state/daemon }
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
            - { name: certificate, mountPath: /pki/etcd-client.crt, readOnly: true }
            - { name: key, mountPath: /pki/etcd-client.key, readOnly: true }
            - { name: store, mountPath: /store, readOnly: true }
            - { name: state, mountPath: /state }
            - { name: tmp, mountPath: /tmp }
      volumes:
        # These are the API server's files, because the SELinux policy of Talos keeps pods from those in /system/secrets/etcd. The folder
        # also holds its other keys, so they are mounted singly. They have no `type`, because the kubelet does not see /system to check it.
        - { name: ca-certificate, hostPath: { path: /system/secrets/kubernetes/kube-apiserver/etcd-client-ca.crt } }
        - { name: certificate, hostPath: { path: /system/secrets/kubernetes/kube-apiserver/etcd-client.crt } }
        - { name: key, hostPath: { path: /system/secrets/kubernetes/kube-apiserver/etcd-client.key } }
        - { name: store, secret: { secretName: etcd-ops-store } }
        # It needs room for twice the database. Changes that are not stored yet go with the pod, but a hostPath would belong to root.
        - { name: state, emptyDir: {} }
        - { name: tmp, emptyDir: { sizeLimit: 256Mi } }
