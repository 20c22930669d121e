#!/bin/bash
# Encrypted backups, and a locked bucket on MinIO whose key is stolen.
. "${0%/*}/scenario.sh"

use_built minio mc
MINIO_ROOT_USER=administrator MINIO_ROOT_PASSWORD=secret-of-minio MINIO_UPDATE=off MINIO_BROWSER=off \
  minio server --quiet --address 10.0.0.9:9000 /data/minio >minio.log 2>&1 &
export MC_HOST_minio=http://administrator:secret-of-minio@10.0.0.9:9000
start_prod
ctl put /config/limits 100

run 0 'age-keygen -o key.txt'
run 0 'age-keygen -o escrow.txt'
run 0 '(age-keygen -y key.txt && age-keygen -y escrow.txt) > recipients.txt'
run 0 'etcd-ops snapshot --once --preset recommended --encryption-recipients-file recipients.txt --log-level warn'
run 0 'etcd-ops check --no-etcd --no-probe --identity-file escrow.txt'
run 13 'etcd-ops restore --data-dir restored'
run 0 'etcd-ops restore --data-dir restored --identity-file key.txt'
rm -rf restored

mkdir -p /etc/etcd-ops
mkdir -m 700 /etc/etcd-ops/s3
echo administrator >/etc/etcd-ops/s3/accessKeyID
echo secret-of-minio >/etc/etcd-ops/s3/secretAccessKey
echo http://10.0.0.9:9000 >/etc/etcd-ops/s3/endpoint
export AWS_APPLICATION_CREDENTIALS=/etc/etcd-ops/s3
await 'mc mb minio/off-site'
run 0 'etcd-ops copy --kept-only --keep-daily 30 --to-bucket s3://off-site'
run 0 'etcd-ops gc apply --yes --keep-daily 30 --bucket s3://off-site'
run 0 'etcd-ops check --no-etcd --no-probe --max-age 25h --max-delta-age 15m --bucket s3://off-site'

show deploy/buckets/README.md 0 'mc mb --with-lock minio/etcd-backups'
show deploy/buckets/README.md 0 'mc retention set --default compliance 30d minio/etcd-backups'
show deploy/buckets/README.md 0 'mc ilm rule add --noncurrent-expire-days 30 --expire-delete-marker minio/etcd-backups'
export ETCD_OPS_STORAGE_PROVIDER=S3 ETCD_OPS_BUCKET=etcd-backups ETCD_OPS_CLUSTER_NAME=prod
start_daemon --state-dir /var/lib/state-s3
put_stored /config/limits 250
put_stored /orders/1 paid
run 0 'etcd-ops check --no-etcd --storage-provider S3 --bucket etcd-backups --cluster-name prod'
stop $daemon
run 0 'etcd-ops protect --yes'

mc rm --recursive --force minio/etcd-backups/prod/ >rm.log
run 6 'etcd-ops restore --data-dir restored'
whole=$(echo "$output" | grep -om 1 -- '--store-as-of [0-9T:.-]*Z')
show locked-buckets 0 "etcd-ops list $whole"
show locked-buckets 0 "etcd-ops protect $whole --until 31d --yes"
show locked-buckets 0 "etcd-ops copy $whole --to-bucket rescue"
show locked-buckets 0 'etcd-ops verify --storage-provider Local --bucket rescue'
