# Two uses, alone or together:
# - controlPlane: backs up the etcd of this kubeadm cluster from its control-plane nodes. Needs nothing else.
#     helm install etcd-ops ... --namespace kube-system --set controlPlane.flags.bucket=... --set controlPlane.store.existingSecret=...
# - fleet: the services that back up and maintain many clusters, over a NATS of your own. Before the installation, make these secrets in its namespace:
#     store (accessKeyID, secretAccessKey), etcd-client (ca.crt, tls.crt, tls.key), and for each user of `etcd-ops nats-config`
#     nats-scheduler, nats-watcher, nats-uploader, nats-garbage-collector, nats-maintainer, nats-restorer, nats-restorer-ops,
#     nats-operator and nats-operator-ops (user.nk).

image:
  repository: registry.example.com/etcd-ops
  # Default: the version of the chart.
  tag: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

controlPlane:
  enabled: true
  # Flags of `etcd-ops snapshot`; those that are not named here are as in deploy/kubernetes/control-plane.yaml: a full each day, zstd,
  # and every revision of ten days.
  flags:
    bucket: etcd-backups
    store-region: eu-central-1
    cluster-name: kubernetes
  store:
    # A secret with accessKeyID and secretAccessKey; without it, one is made of these values.
    existingSecret: ''
    accessKeyID: ''
    secretAccessKey: ''
  # Certificates, keys and manifests of each control-plane node in the backup, encrypted to keys of their own.
  files:
    # Folders: [/etc/kubernetes]
    paths: []
    # [age1...]
    recipients: []
  resources: {}

fleet:
  enabled: false
  nats:
    url: nats://nats.nats.svc:4222
    # Copies of each stream: 3 on three nodes of NATS, 1 on a single one.
    replicas: 3
  logLevel: info
  # clusters.yaml, as `etcd-ops up` and `apply` take it.
  config:
    # Unless a retention is named, every revision since the oldest of 240 daily fulls stays, and that of a week at least.
    defaults:
      snapshots: { codec: zstd }
    clusters: []
  # Of a service by its name: { watcher: 5 }
  replicas: {}
  # Of a service by its name: { uploader: { limits: { memory: 1Gi } } }
  resources: {}
  # The console for users who sign in, with two pods of the service `gateway`. Needs the secrets nats-gateway (user.nk) and those named here.
  console:
    enabled: false
    # As browsers reach it.
    url: https://console.example.com
    # tls.crt, tls.key; empty where an ingress or another proxy ends TLS: then name its network in access.proxies.
    tlsSecret: console-tls
    # key: the output of `openssl rand -hex 32`
    sessionSecret: console-session
    # client-secret: of access.oidc
    oidcSecret: ''
    # Lets operators bring keys back and change running clusters: for each cluster a secret with endpoints and, where etcd needs them,
    # username, password, ca.crt, tls.crt and tls.key: { prod: etcd-prod-writer }. Needs the secret nats-gateway-writer (user.nk).
    writers: {}
    # More settings of docs/operations/console.md: { proxies: [10.0.0.0/8], idle: 2h, oidc: { issuer: ... } }
    access: {}
    # Name the network of the ingress in access.proxies: otherwise all its users share one limit of attempts to sign in.
    ingress:
      enabled: false
      className: ''
      # With a tlsSecret above, the ingress has to use HTTPS: { nginx.ingress.kubernetes.io/backend-protocol: HTTPS }
      annotations: {}
      # The certificate of the ingress; empty: its default one.
      tlsSecret: ''

# Scraping and alert rules; its kinds must be installed.
prometheusOperator:
  enabled: false
