#!/bin/sh
# This script runs Versity's S3 gateway on a local directory, with one bucket. The access keys are generated at the first start, with one
# file per value, which is the format that etcd-ops reads. Only the services that use the store mount the volume with these keys.
set -eu
data=${S3_DATA:-/data}
keys=${S3_KEYS:-/s3}
umask 077

random() { head -c 64 /dev/urandom | sha256sum | cut -c "1-$1"; }
if [ ! -s "$keys/secretAccessKey" ]; then
  random 20 >"$keys/accessKeyID"
  random 40 >"$keys/secretAccessKey"
fi
chown -R "${S3_KEYS_OWNER:-1000:1000}" "$keys"
mkdir -p "$data/etcd-backups"

ROOT_ACCESS_KEY_ID=$(cat "$keys/accessKeyID")
ROOT_SECRET_ACCESS_KEY=$(cat "$keys/secretAccessKey")
export ROOT_ACCESS_KEY_ID ROOT_SECRET_ACCESS_KEY
exec versitygw --quiet --port "${S3_PORT:-:7480}" --region us-east-1 posix "$data"
