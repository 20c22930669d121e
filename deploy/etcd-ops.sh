#!/bin/sh
# Run tini as process 1, because a pod has no other init. Node reaps only its own children, so as process 1 it would leave zombie processes
# of users' hooks behind.
if [ $$ = 1 ] && command -v tini >/dev/null; then exec tini -- "$0" "$@"; fi
# The daemon writes its HTTP address to this file for the health check. /dev/shm is writable in a read-only container, and is empty after a
# restart.
case $1 in snapshot | up | mirror)
  file=/dev/shm/etcd-ops-http.$(uname -n).$ETCD_OPS_HTTP_PORT
  # Only the container's main daemon writes the file. A second daemon, or one started by `docker exec` (parent 0), must not overwrite it.
  if [ $$ = 1 ] || [ $PPID = 1 ] || { [ $PPID != 0 ] && [ ! -e "$file" ]; }; then export HEALTH_ADDRESS_FILE="$file"; fi
esac
# These are the Node flags that bin/etcd-ops uses for long-running processes (docs/operations/monitoring.md, Memory).
exec node --single-threaded-gc --max-semi-space-size=2 --heap-growing-percent=150 --expose-gc /app/program/lib/main.js "$@"
