# Backs up the etcd of the Helm release `kamaji-etcd` (chart clastix/kamaji-etcd). One backup covers all tenants of this DataStore.
# README.md has the runbook.
apiVersion: etcd-ops.io/v1alpha1
kind: EtcdBackup
metadata:
  name: kamaji-etcd
  namespace: kamaji-system
spec:
  etcd:
    # These are the endpoints of the DataStore. The server certificate is valid only for these fully qualified names.
    endpoints:
      - https://kamaji-etcd-0.kamaji-etcd.kamaji-system.svc.cluster.local:2379
      - https://kamaji-etcd-1.kamaji-etcd.kamaji-system.svc.cluster.local:2379
      - https://kamaji-etcd-2.kamaji-etcd.kamaji-system.svc.cluster.local:2379
    # The client certificate authenticates as root. With cert-manager, use the same Secrets as the DataStore.
    tls:
      ca: { secretName: kamaji-etcd-certs, key: ca.crt }
      cert: { secretName: kamaji-etcd-root-client-certs, key: tls.crt }
      key: { secretName: kamaji-etcd-root-client-certs, key: tls.key }
  retention: { pointInTimeWindow: 7d, keepDaily: 30 }
  maintenance:
    defrag: { schedule: '0 3 * * 0' }
  # Tasks and test restores need the private key of the store's backups. Remove this line if the backups are not encrypted.
  encryption: { identity: { secretName: backup-key } }
