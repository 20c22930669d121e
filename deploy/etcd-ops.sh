#!/bin/sh
# Node reaps only its own children, so as process 1 it would keep whatever a user's hook leaves behind. A pod has no other init.
if [ $$ = 1 ] && command -v tini >/dev/null; then exec tini -- "$0" "$@"; fi
# The health check asks the address in this file. /dev/shm is writable in a read-only container, and empty after a restart.
case $1 in snapshot | up | mirror)
  file=/dev/shm/etcd-ops-http.$(uname -n).$ETCD_OPS_HTTP_PORT
  # A second daemon, or one of `docker exec`, whose parent is 0, must not take the place of the container's own.
  if [ $$ = 1 ] || [ $PPID = 1 ] || { [ $PPID != 0 ] && [ ! -e "$file" ]; }; then export HEALTH_ADDRESS_FILE="$file"; fi
esac
# The flags of bin/etcd-ops for what runs for months (docs/operations/monitoring.md, Memory).
exec node --single-threaded-gc --max-semi-space-size=2 --heap-growing-percent=150 --expose-gc /app/program/lib/main.js "$@"
