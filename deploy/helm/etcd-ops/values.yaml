# Two uses, alone or together (docs/operations/helm.md):
# - A fleet: the services that back up and maintain many clusters, with NATS and its keys.
#     helm install etcd-ops ... --namespace etcd-ops --create-namespace --set store.bucket=... --set store.existingSecret=...
# - controlPlane: backs up the etcd of this kubeadm cluster from its control-plane nodes.
#     helm install etcd-ops ... --namespace kube-system --set controlPlane.flags.bucket=... --set controlPlane.store.existingSecret=...

image:
  repository: registry.example.com/etcd-ops
  # Default: the version of the chart.
  tag: ''
  # sha256:...; it replaces the tag.
  digest: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Where the pods of the fleet run: the services, NATS, the operator and the console. Each is the field of a pod with that name.
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ''
# For all pods of the chart. They cannot replace its own.
podLabels: {}
podAnnotations: {}
# A ConfigMap with your company's CA certificates (PEM). Stores, webhooks and the console's sign-in trust them besides the public ones.
trustedCaConfigMap: ''
# A Secret whose keys become variables of all services, such as HTTPS_PROXY or ETCD_OPS_SCHEDULER_NOTIFICATIONS. Restart the pods after a
# change of it. The port of a proxy also belongs in fleet.networkPolicies.egress.
envFromSecret: ''

# `recommended` suits a new installation: a full each day with zstd, and every revision of a week, as with `--preset recommended`. Without
# it, 240 daily fulls stay. Set on an existing release, it removes all but the newest 7 of the clusters in fleet.config.
# An EtcdBackup without a retention gets it only for a new repository.
preset: none

# The store of the fleet. With the operator, it is the EtcdStore `default`, and may have the other fields of one, such as provider (default: S3).
store:
  # Setting it installs a fleet.
  bucket: ''
  region: ''
  # For a service other than Amazon's: https://s3.example.com
  endpoint: ''
  prefix: ''
  # Exactly one of three ways to sign in. First, a secret with the files of a credentials folder: accessKeyID and secretAccessKey.
  # For the provider ABS it holds storageAccount and storageKey, and for GCS serviceaccount.json, as a secret of Gardener does.
  existingSecret: ''
  # Second, the keys themselves, of which the secret `store` is made.
  accessKeyID: ''
  secretAccessKey: ''
  # Azure: the storage account, with its key or a SAS. Google: the JSON key of a service account (--set-file). These also set the provider.
  account: ''
  storageKey: ''
  sasToken: ''
  serviceAccountKey: ''
  # Third, the identity of the pods: see fleet.serviceAccountAnnotations.
  podIdentity: false
  # Public age keys to which all backups are encrypted: [age1...]
  recipients: []
  # Namespaces whose EtcdBackups may use it. Each backup sees only its own repository.
  allowedNamespaces: ['*']

controlPlane:
  # Default: true, unless store.bucket or operator.enabled is set and controlPlane.store is not.
  # enabled: true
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
    # For Azure and Google: account, storageKey, sasToken and serviceAccountKey, as in `store`.
  # Certificates, keys and manifests of each control-plane node in the backup, encrypted to keys of their own.
  files:
    # Folders: [/etc/kubernetes]
    paths: []
    # [age1...]
    recipients: []
  resources: {}
  # Each replaces the default: the nodes with the label node-role.kubernetes.io/control-plane, any taint, and system-node-critical.
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ''

fleet:
  # Default: whether store.bucket or operator.enabled is set. Without store.bucket, the clusters below name their store, and the secret
  # `store` has its keys.
  # enabled: true
  # standard: each service has its own pods. small: all services run in one pod, beside one node of NATS.
  profile: standard
  nats:
    # Your own NATS. Its users must be in Secrets of this namespace: `etcd-ops nats-config --secrets-namespace NAMESPACE` creates them.
    url: ''
    # Whether the chart installs NATS. Default: true without a url. But `enabled: true` above without store.bucket means
    # nats://nats.nats.svc:4222.
    # bundled: true
    # Turns TLS on. The services trust ca.crt of this secret. The bundled NATS also takes tls.crt and tls.key from it, for servers and
    # clients, with the names nats.NAMESPACE.svc and *.nats-nodes.NAMESPACE.svc.
    tlsSecret: ''
    # Copies of each stream, and nodes of the bundled NATS: 1, 3 or 5. Default: 3; 1 for the bundled NATS of the small profile.
    # replicas: 3
    # Of each bundled node. While the store is away, each cluster keeps up to eventBytesMax here: 256 MiB by default.
    storage: { size: 32Gi, className: '' }
    resources: {}
  logLevel: info
  # clusters.yaml, as `etcd-ops up` and `apply` take it. The secret etcd-client (ca.crt, tls.crt, tls.key) is in /etcd, if it exists.
  config:
    # Unless a retention is named, every revision since the oldest of 240 daily fulls stays, and that of a week at least.
    defaults:
      snapshots: { codec: zstd }
    clusters: []
  # Of a service by its name: { watcher: 5 }. All restorers run on the node that mounts their volume.
  replicas: {}
  # Of a service by its name: { uploader: { limits: { memory: 1Gi } } }
  resources: {}
  # The limit of the temporary files of the uploader and of the restorer, on the disk of their node: { restorer: 128Gi }. Default: 64Gi.
  spoolSize: {}
  # The volume into which the restorer writes restores that are requested over NATS. `helm uninstall` keeps it.
  restored: { size: 64Gi, className: '' }
  # API servers through which the restorers may undelete (--kube-target, and the console), by the cluster of the backups and a name. Each
  # is a kubeconfig in a secret, by default in its key `kubeconfig`: { prod: { staging: { secret: staging-admin, key: value } } }.
  # The restorers may then reach the ports 443 and 6443.
  kubeTargets: {}
  # For store.podIdentity: { eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/etcd-ops }
  # The role must trust all service accounts whose name begins with etcd-ops.
  serviceAccountAnnotations: {}
  # The services may reach DNS, NATS, etcd's ports 2379 and 2380, port 443 and the port of store.endpoint.
  # With store.podIdentity, they may also reach the ports 80 and 988, from which they get their credentials.
  networkPolicies:
    enabled: true
    # Further rules for all services, such as for an etcd on another port: [{ ports: [{ port: 2479 }] }]
    egress: []
  # The console for users who sign in, with two pods of the service `gateway`. Needs the secrets named here.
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
    # Lets operators undelete keys and change running clusters: for each cluster a secret with endpoints and, where etcd needs them,
    # username, password, ca.crt, tls.crt and tls.key: { prod: etcd-prod-writer }.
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

# Backups declared as resources of Kubernetes.
operator: {}
  # Default: whether store.bucket is set.
  # enabled: true
  # replicas: 2
  # resources: { limits: { memory: 384Mi } }
  # It unpacks one full snapshot there, to check the passwords of a restore.
  # spoolSize: 9Gi
  # false: a backup can name only Services of its own namespace, and no address or outside host.
  # outsideEndpoints: true
  # The namespaces that it serves and has rights in, beside its own. They must exist. Default: all.
  # namespaces: [shop, billing]

# Scraping and alert rules; its kinds must be installed.
prometheusOperator:
  enabled: false
