#!/bin/bash
# Checks whether the service in this container is ready. It does not use Node, whose start-up would cost more CPU than an idle service.
# The optional argument is a query string for /readyz.
# `snapshot`, `up` and `mirror` listen on the port of --http, or on any free port, and write their address to the file below.
read -r host port 2>/dev/null <"/dev/shm/etcd-ops-http.$HOSTNAME.$ETCD_OPS_HTTP_PORT"
exec 3<>"/dev/tcp/${host:-127.0.0.1}/${port:-$ETCD_OPS_HTTP_PORT}" || exit 1
printf 'GET /readyz%s HTTP/1.0\r\n\r\n' "$1" >&3
read -r -t 2 _ status _ <&3 && [ "$status" = 200 ]
