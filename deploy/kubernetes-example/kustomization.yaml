# To deploy your own fleet, copy this directory, fill in the numbered values, and run `kubectl apply -k` on the copy. That command also
# creates the namespace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

# 1. Set the namespace. All pods in it run with the strictest security settings.
namespace: etcd-ops

# 2. Set the location of the base manifests: their path in your checkout, or a git URL.
resources:
  - ../kubernetes
  # If you use the Prometheus operator, uncomment the next line.
  # - ../kubernetes/prometheus-operator

# 3. Set the image. Build it with `docker build -f deploy/Dockerfile -t NAME .`, and push it to your registry.
images:
  - name: registry.example.com/etcd-ops
    newName: registry.example.com/etcd-ops
    newTag: 0.12.0

# 4. Set the URL of your NATS. It must be version 2.10 or newer, with the accounts that `etcd-ops nats-config --dir nats` generates
# (deploy/nats/README.md). Set NATS_REPLICAS to 3 if NATS has three nodes.
patches:
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: { name: settings }
      data: { ETCD_OPS_NATS_URL: 'nats://nats.nats.svc:4222', NATS_REPLICAS: '1' }

# 5. Set the etcd endpoints and the backup store in clusters.yaml in this directory.
configMapGenerator:
  - name: clusters
    behavior: replace
    files: [clusters.yaml]

# 6. Put the secrets in files in this directory: the store's credentials, an etcd client certificate, and the users from nats-config.
secretGenerator:
  - name: store
    files: [store/accessKeyID, store/secretAccessKey]
  - name: etcd-client
    files: [etcd/ca.crt, etcd/tls.crt, etcd/tls.key]
  - name: nats-scheduler
    files: [nats/users/scheduler/user.nk]
  - name: nats-watcher
    files: [nats/users/watcher/user.nk]
  - name: nats-uploader
    files: [nats/users/uploader/user.nk]
  - name: nats-garbage-collector
    files: [nats/users/garbage-collector/user.nk]
  - name: nats-maintainer
    files: [nats/users/maintainer/user.nk]
  - name: nats-restorer
    files: [nats/users/restorer/user.nk]
  - name: nats-restorer-ops
    files: [nats/users/restorer-ops/user.nk]
  - name: nats-operator
    files: [nats/users/operator/user.nk]
  - name: nats-operator-ops
    files: [nats/users/operator-ops/user.nk]
