# A fleet of your own: copy this folder, set what is numbered, and run `kubectl apply -k` on the copy. It makes the namespace first.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

# 1. The namespace. All pods in it run with the strictest security settings.
namespace: etcd-ops

# 2. Where the services come from: the path in your checkout, or its git URL.
resources:
  - ../kubernetes
  # With the Prometheus operator:
  # - ../kubernetes/prometheus-operator

# 3. The image, built with `docker build -f deploy/Dockerfile -t NAME .` and pushed to your registry.
images:
  - name: registry.example.com/etcd-ops
    newName: registry.example.com/etcd-ops
    newTag: 0.9.0

# 4. NATS 2.10 or newer, with the accounts that `etcd-ops nats-config --dir nats` writes (deploy/nats/README.md). NATS_REPLICAS: 3 on three nodes.
patches:
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: { name: settings }
      data: { ETCD_OPS_NATS_URL: 'nats://nats.nats.svc:4222', NATS_REPLICAS: '1' }

# 5. Endpoints of etcd, and the store: clusters.yaml in this folder.
configMapGenerator:
  - name: clusters
    behavior: replace
    files: [clusters.yaml]

# 6. Secrets, as files in this folder: the keys of the store, a client certificate for etcd, and the users that nats-config made.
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
