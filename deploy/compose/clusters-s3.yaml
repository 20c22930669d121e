# The Compose profile `s3` uses this file to back up the three-member cluster a second time, to S3.
defaults:
  snapshots: { schedule: '*/5 * * * *', deltaPeriodMs: 5000, codec: zstd }
  retention: { policy: LimitBased, maxBackups: 48 }
clusters:
  - name: three-in-s3
    endpoints: [http://etcd-1:2379, http://etcd-2:2379, http://etcd-3:2379]
    store:
      provider: S3
      bucket: etcd-backups
      endpoint: http://s3:7480
      region: us-east-1
      forcePathStyle: true
      credentials: { directory: /s3 }
