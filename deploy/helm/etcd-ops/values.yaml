# This chart has two uses, which you can combine (docs/operations/helm.md):
# - A fleet: NATS and the services that back up and maintain any number of etcd clusters.
#     helm install etcd-ops ... --namespace etcd-ops --create-namespace --set store.bucket=... --set store.existingSecret=... \
#       --set 'store.recipients={age1...}'
# - controlPlane: a DaemonSet that backs up the etcd of this kubeadm cluster from its control-plane nodes.
#     helm install etcd-ops ... --namespace kube-system --set controlPlane.flags.bucket=... --set controlPlane.store.existingSecret=... \
#       --set controlPlane.flags.encryption-recipients=age1...

image:
  repository: registry.example.com/etcd-ops
  # The image tag. By default, it is the version of the chart.
  tag: ''
  # An image digest (sha256:...). If it is set, it is used instead of the tag.
  digest: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

# These pod fields control where the fleet's pods are scheduled: the services, NATS, the operator and the console.
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ''
# Additional labels and annotations for all pods. They cannot override those that the chart sets.
podLabels: {}
podAnnotations: {}
# The name of a ConfigMap with your company's CA certificates (PEM). They are trusted in addition to the public CAs, for connections to
# stores, webhooks and the console's identity provider.
trustedCaConfigMap: ''
# The name of a Secret whose keys become environment variables of all services, such as HTTPS_PROXY or ETCD_OPS_SCHEDULER_NOTIFICATIONS.
# Restart the pods after you change the Secret. If you use a proxy, also add its port to fleet.networkPolicies.egress.
envFromSecret: ''

# Use `recommended` for a new installation. Like `--preset recommended`, it takes a daily full snapshot with zstd compression, and keeps
# every revision for a week. With `none`, 240 daily full snapshots are kept.
# If you set `recommended` on an existing release, a retention policy that keeps less waits for `gc confirm`.
# An EtcdBackup without a retention policy uses the preset only if it has no earlier backups.
preset: none

# The chart requires public keys, in store.recipients for a fleet and in controlPlane.flags.encryption-recipients for the DaemonSet.
# Set this to true to allow unencrypted backups instead. It turns nothing off: backups that have keys stay encrypted.
allowUnencrypted: false

# The backup store of the fleet. If the operator is enabled, these values create the EtcdStore `default`. You can add any other field of an
# EtcdStore here, such as provider (default: S3).
store:
  # The name of the bucket. Setting it installs a fleet.
  bucket: ''
  region: ''
  # The URL of an S3 service other than Amazon S3, such as https://s3.example.com.
  endpoint: ''
  prefix: ''
  # Provide credentials in exactly one of three ways.
  # Option 1: the name of an existing Secret. For S3, it has the keys accessKeyID and secretAccessKey. For Azure (provider ABS), it has
  # storageAccount and storageKey. For Google (provider GCS), it has serviceaccount.json. Gardener's Secrets have the same format.
  existingSecret: ''
  # Option 2: the credentials themselves. The chart saves them in a Secret named `store`.
  accessKeyID: ''
  secretAccessKey: ''
  # For Azure, set account and either storageKey or sasToken. For Google, set serviceAccountKey to the JSON key of a service account (use
  # --set-file). These values also select the provider.
  account: ''
  storageKey: ''
  sasToken: ''
  serviceAccountKey: ''
  # Option 3: the cloud identity of the pods. See fleet.serviceAccountAnnotations.
  podIdentity: false
  # The public age keys with which all backups are encrypted, such as [age1...].
  recipients: []
  # Stops encrypting the backups of clusters that have no keys of their own, even if their repositories are encrypted.
  # encrypt: false
  # The namespaces whose EtcdBackups may use this store. Each EtcdBackup can access only its own backups.
  allowedNamespaces: ['*']

controlPlane:
  # Whether to install the DaemonSet. The default is true, unless you set store.bucket or operator.enabled without controlPlane.store.
  # enabled: true
  # Flags for `etcd-ops snapshot`. Flags that are not set here have the values in deploy/kubernetes/control-plane.yaml, which takes a daily
  # full snapshot with zstd compression, and keeps every revision for ten days.
  flags:
    bucket: etcd-backups
    store-region: eu-central-1
    cluster-name: kubernetes
    # encryption-recipients: age1...
  store:
    # The name of a Secret with accessKeyID and secretAccessKey. If it is empty, the chart creates a Secret from the values below.
    existingSecret: ''
    accessKeyID: ''
    secretAccessKey: ''
    # For Azure and Google, set account, storageKey, sasToken or serviceAccountKey, as in `store` above.
  # Also back up the certificates, keys and manifests of each control-plane node. These files are encrypted with separate keys.
  files:
    # The directories to back up, such as [/etc/kubernetes].
    paths: []
    # The public age keys with which the files are encrypted, such as [age1...].
    recipients: []
  resources: {}
  # Each of these values replaces its default. By default, the pods run on nodes with the label node-role.kubernetes.io/control-plane,
  # tolerate every taint, and have the priority class system-node-critical.
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ''

fleet:
  # Whether to install the fleet. The default is true if store.bucket or operator.enabled is set. Without store.bucket, each cluster in
  # fleet.config must specify its store, and a Secret named `store` must contain the credentials.
  # enabled: true
  # With `standard`, each service has its own pods. With `small`, all services run in one pod, and NATS has one node.
  profile: standard
  nats:
    # The URL of your own NATS. The credentials of its users must be in Secrets in this namespace, which you can create with `etcd-ops
    # nats-config --secrets-namespace NAMESPACE`.
    url: ''
    # Whether the chart installs NATS. The default is true if url is empty. As an exception, fleet.enabled=true without store.bucket uses an
    # existing NATS at nats://nats.nats.svc:4222.
    # bundled: true
    # Whether the bundled NATS uses TLS, with a certificate that it creates in the Secret nats-certificate. The default is true, but
    # `helm upgrade` asks for this value if the release has no TLS yet.
    # tls: true
    # The name of a Secret with your own certificate. The services trust its ca.crt. The bundled NATS also uses its tls.crt and tls.key, as
    # both server and client certificate. The certificate must be valid for nats.NAMESPACE.svc and *.nats-nodes.NAMESPACE.svc.
    tlsSecret: ''
    # The number of replicas of each stream, which is also the number of bundled NATS nodes: 1, 3 or 5. The default is 3, or 1 for the
    # bundled NATS in the small profile.
    # replicas: 3
    # The volume of each bundled NATS node. While the store is unreachable, each cluster buffers up to eventBytesMax of changes here, which
    # is 256 MiB by default.
    storage: { size: 32Gi, className: '' }
    resources: {}
  logLevel: info
  # The content of clusters.yaml, in the format of `etcd-ops up` and `apply`. If a Secret named etcd-client exists, its ca.crt, tls.crt and
  # tls.key are mounted in /etcd.
  config:
    # Unless you set a retention policy, 240 daily full snapshots are kept. Every revision since the oldest of them can be restored, and
    # always at least the last week.
    defaults:
      snapshots: { codec: zstd }
    clusters: []
  # The number of replicas per service, such as { watcher: 5 }. All restorers run on the node that mounts their volume.
  replicas: {}
  # The resources per service, such as { uploader: { limits: { memory: 1Gi } } }.
  resources: {}
  # The maximum size of the temporary files that the uploader and the restorer keep on their node's disk, such as { restorer: 128Gi }. The
  # default is 64Gi. If the pod's ephemeral-storage limit is lower, the service stays within that limit.
  spoolSize: {}
  # The volume to which the restorer writes restores that are requested over NATS. `helm uninstall` keeps this volume.
  restored: { size: 64Gi, className: '' }
  # The Kubernetes API servers through which the restorers may undelete objects (with --kube-target, or from the console). The first key is
  # the name of the backed-up cluster, and the second key is a name for the target. Each target refers to a Secret with a kubeconfig, by
  # default under the key `kubeconfig`. Setting a target also allows the restorers to connect to the ports 443 and 6443.
  # Example: { prod: { staging: { secret: staging-admin, key: value } } }
  kubeTargets: {}
  # The annotations that store.podIdentity needs, such as { eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/etcd-ops }.
  # The role must trust all service accounts whose name begins with etcd-ops.
  serviceAccountAnnotations: {}
  # The network policies allow the services to reach DNS, NATS, etcd's ports 2379 and 2380, port 443 and the port of store.endpoint.
  # With store.podIdentity, they may also reach the ports 80 and 988, from which they get their credentials.
  networkPolicies:
    enabled: true
    # Additional egress rules for all services. For an etcd on another port, for example, use [{ ports: [{ port: 2479 }] }].
    egress: []
  # The web console, with user sign-in. It runs as two pods of the service `gateway`. Create the Secrets below before you enable it.
  console:
    enabled: false
    # The URL at which browsers reach the console.
    url: https://console.example.com
    # The name of a Secret with tls.crt and tls.key. If an ingress or another proxy terminates TLS, leave this empty, and list the proxy's
    # network in access.proxies.
    tlsSecret: console-tls
    # The name of a Secret whose key `key` holds the output of `openssl rand -hex 32`.
    sessionSecret: console-session
    # The name of a Secret whose key `client-secret` holds the client secret for access.oidc.
    oidcSecret: ''
    # Lets console operators undelete keys and modify running clusters. Map each cluster to a Secret, such as { prod: etcd-prod-writer }.
    # The Secret has the key endpoints and, if etcd requires them, username, password, ca.crt, tls.crt and tls.key.
    writers: {}
    # Further console settings (docs/operations/console.md), such as { proxies: [10.0.0.0/8], idle: 2h, oidc: { issuer: ... } }.
    access: {}
    # If you use an ingress, list its network in access.proxies. Otherwise all users share one rate limit for sign-in attempts.
    ingress:
      enabled: false
      className: ''
      # If fleet.console.tlsSecret is set, the ingress must use HTTPS, as with { nginx.ingress.kubernetes.io/backend-protocol: HTTPS }.
      annotations: {}
      # The name of the Secret with the ingress's certificate. If it is empty, the ingress uses its default certificate.
      tlsSecret: ''

# The Kubernetes operator, which manages the resources EtcdBackup, EtcdStore and EtcdTask.
operator: {}
  # Whether to install the operator. The default is true if store.bucket is set.
  # enabled: true
  # replicas: 2
  # resources: { limits: { memory: 384Mi } }
  # The temporary disk space in which the operator decompresses one full snapshot, to check the passwords for a restore.
  # spoolSize: 9Gi
  # Whether an EtcdBackup may refer to IP addresses and external hosts, and not only to Services in its own namespace. The default is
  # false. Endpoints that are already backed up stay allowed until you set false yourself.
  # outsideEndpoints: false
  # The namespaces that the operator manages and has permissions in, in addition to its own. They must exist. The default is all namespaces.
  # namespaces: [shop, billing]

# See docs/operations/prometheus.md, which also shows how to check that etcd-ops is scraped.
prometheusOperator:
  # Creates a ServiceMonitor and alert rules. The CRDs of the Prometheus operator must be installed. The control-plane pods then serve their
  # metrics on port 9379 of all addresses of their nodes, unless you set controlPlane.flags.http.
  enabled: false
  # The labels by which your Prometheus selects both objects. By default, kube-prometheus-stack ignores objects whose label `release` is
  # not the name of its own Helm release, so set { release: NAME }.
  labels: {}
  # The namespace in which Prometheus runs. The network policies admit scrapes only from there, even if `enabled` is false.
  namespace: monitoring
