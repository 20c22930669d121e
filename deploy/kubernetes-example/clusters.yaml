# This file lists the clusters to back up. After a change, `kubectl apply -k` runs `etcd-ops apply` again. docs/operations/fleet.md
# describes all settings.
defaults:
  store:
    provider: S3
    bucket: etcd-backups
    region: eu-central-1
    credentials: { directory: /store }
  snapshots: { schedule: '0 2 * * *', deltaPeriodMs: 10000, codec: zstd }
clusters:
  - name: prod
    endpoints: [https://etcd-0.etcd.prod.svc:2379, https://etcd-1.etcd.prod.svc:2379, https://etcd-2.etcd.prod.svc:2379]
    tls: { caFile: /etcd/ca.crt, certFile: /etcd/tls.crt, keyFile: /etcd/tls.key }
