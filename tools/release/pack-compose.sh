#!/bin/sh
# Writes an archive to standard output, with the Compose files of a fleet that runs IMAGE. The archive contains no file that users edit, so
# an upgrade can unpack it over the previous version.
#   tools/release/pack-compose.sh IMAGE >etcd-ops-compose.tar.gz
set -eu
cd "$(dirname -- "$0")/../../deploy"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
sed "s#:-etcd-ops:local}#:-$1}#" compose.yaml >"$folder/compose.yaml"
cp -r compose.second.yaml grafana prometheus "$folder"
# Include the manual, because replies, problem reports and .env refer to its pages by these paths.
cp -r ../docs "$folder"
cd "$folder"
tar --create --sort=name --mtime="@${SOURCE_DATE_EPOCH:-0}" --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX \
  --exclude=tests --use-compress-program='gzip --no-name' -- *
