#!/bin/sh
# This is the entry point of the service `prepare`, which runs as root before each `apply`.
set -eu
. /app/compose/say.sh
file=/fleet/clusters.yaml

# Make the files readable for the services, because a copied key is usually readable only by its owner. This comes first, because the
# services start even if one of the checks below fails.
chgrp -hR node /fleet
chmod -R g+rX /fleet
sh /app/compose/share-files.sh /project /keys

[ -f $file ] || refuse 'fleet/clusters.yaml is missing. Run: docker compose run --rm setup' \
  '缺少 fleet/clusters.yaml。请执行：docker compose run --rm setup'
case $ETCD_OPS_SCHEDULER_NOTIFICATIONS in
  *CHANGE-ME*) refuse 'Replace CHANGE-ME in .env, or delete that webhook or heartbeat setting.' '请替换 .env 中的 CHANGE-ME，或删除对应的 webhook 或心跳设置。' ;;
  '')
    if grep -q '^notifications:' $file; then
      refuse 'No alert would be sent. Move `notifications` from fleet/clusters.yaml to ETCD_OPS_SCHEDULER_NOTIFICATIONS in .env.' \
        '这样不会发出任何告警。请把 `notifications` 从 fleet/clusters.yaml 移到 .env 的 ETCD_OPS_SCHEDULER_NOTIFICATIONS。'
    fi
    ;;
esac
case $(echo "${CONSOLE_WRITES:-no}" | tr A-Z a-z) in
  yes | y | true | on | enabled | 1 | no | n | false | off | disabled | 0) ;;
  *) refuse 'ETCD_OPS_CONSOLE_WRITES must be yes or no. Writes are off until you correct it in .env.' \
    'ETCD_OPS_CONSOLE_WRITES 必须是 yes 或 no。在 .env 中更正之前，写入保持关闭。' ;;
esac
case $(echo "${NATS_TLS:-}" | tr A-Z a-z) in
  no | n | false | off | disabled | 0)
    refuse 'Any value of FLEET_NATS_TLS turns TLS on. To turn it off, delete that line in .env.' \
      'FLEET_NATS_TLS 的任何值都会开启 TLS。要关闭 TLS，请删除 .env 中的该行。'
    ;;
esac
require_zone
