# For the release `kamaji-etcd` of the chart clastix/kamaji-etcd. One backup holds all tenants of this DataStore.
# README.md has the runbook.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdBackup
metadata:
  name: kamaji-etcd
  namespace: kamaji-system
spec:
  etcd:
    # The endpoints of the DataStore. The server certificate has only these long names.
    endpoints:
      - https://kamaji-etcd-0.kamaji-etcd.kamaji-system.svc.cluster.local:2379
      - https://kamaji-etcd-1.kamaji-etcd.kamaji-system.svc.cluster.local:2379
      - https://kamaji-etcd-2.kamaji-etcd.kamaji-system.svc.cluster.local:2379
    # The certificate signs in as root. With cert-manager, name the Secrets that the DataStore names.
    tls:
      ca: { secretName: kamaji-etcd-certs, key: ca.crt }
      cert: { secretName: kamaji-etcd-root-client-certs, key: tls.crt }
      key: { secretName: kamaji-etcd-root-client-certs, key: tls.key }
  retention: { pointInTimeWindow: 7d, keepDaily: 30 }
  maintenance:
    defrag: { schedule: '0 3 * * 0' }
  # The backups hold the Secrets of all tenants. Encrypt them with a key of `age-keygen`:
  # encryption:
  #   recipients: [age1...]
  #   identity: { secretName: backup-key, key: identity }
