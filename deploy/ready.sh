#!/bin/bash
# Checks whether the service of this container is ready. Does not use node, whose start would cost more than an idle service.
# Its argument is the query of /readyz, if any.
# `snapshot`, `up` and `mirror` take any free port, or that of --http, and record it in this file.
read -r host port 2>/dev/null <"/dev/shm/etcd-ops-http.$HOSTNAME.$ETCD_OPS_HTTP_PORT"
exec 3<>"/dev/tcp/${host:-127.0.0.1}/${port:-$ETCD_OPS_HTTP_PORT}" || exit 1
printf 'GET /readyz%s HTTP/1.0\r\n\r\n' "$1" >&3
read -r -t 2 _ status _ <&3 && [ "$status" = 200 ]
