# These are the example clusters of docker-compose.yml. Apply changes with `docker compose run --rm apply`.
defaults:
  snapshots: { schedule: '*/5 * * * *', deltaPeriodMs: 5000, codec: zstd }
  retention: { policy: LimitBased, maxBackups: 48 }
clusters:
  - name: lone
    endpoints: [http://etcd-lone:2379]
    store: { provider: Local, bucket: /backups }
  - name: three
    endpoints: [http://etcd-1:2379, http://etcd-2:2379, http://etcd-3:2379]
    store: { provider: Local, bucket: /backups }
