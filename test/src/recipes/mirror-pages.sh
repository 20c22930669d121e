#!/bin/bash
# A running mirror that is stopped before a mistake and promoted, a rollback, and single commands that need no history.
. "${0%/*}/scenario.sh"

start_prod
start_etcd standby http://10.0.0.3:2379 http://10.0.0.3:2380 --enable-v2
ctl put /config/limits 100
ctl put /config/mode strict
start_daemon
export ETCD_OPS_TO_ENDPOINTS=http://10.0.0.3:2379
etcd-ops mirror 2>mirror.log &
await 'LANG=C etcd-ops mirror status | grep -q following'
show mirror 0 'etcd-ops mirror status'
# The pause stands in for the hour of --delay.
show mirror 0 'etcd-ops mirror pause'
await 'LANG=C etcd-ops mirror status | grep -q paused'
ctl del --prefix /config/
put_stored /orders/1 paid
show mirror 0 'etcd-ops history --prefix /config/'
show mirror 0 'etcd-ops mirror skip 4'
show mirror 0 'etcd-ops mirror resume'
await 'etcdctl --endpoints http://10.0.0.3:2379 get /orders/1 | grep -q paid'
show mirror 0 'etcd-ops mirror promote'

ctl put /tenants/a/limits 100
put_stored /tenants/a/routes/web 10.1.0.1
ctl put /tenants/a/limits 1
ctl del /tenants/a/routes/web
put_stored /tenants/a/routes/beta 10.1.0.2
show proofs 0 'etcd-ops verify --prove --against-cluster --record'
show proofs 0 'etcd-ops list'
show rollback 0 'etcd-ops rollback --prefix /tenants/a/ --revision 7 --yes'
show elsewhere 0 'etcd-ops undelete --prefix /tenants/a/ --revision 7 --to-prefix /old/a/ --yes'
(
  unset "${!ETCD_OPS_@}"
  show_start console http:// 'etcd-ops ui'
) || exit
stop $daemon

node -e "http.createServer((_, answer) => answer.end()).listen(8080, '10.0.0.9', () => console.log('ready'))" >hooks.log &
await 'grep -q ready hooks.log'
echo http://10.0.0.9:8080/hook >hook-url
echo http://10.0.0.9:8080/ping >heartbeat-url
show notifications 0 'etcd-ops notify test --notify-url-file hook-url --heartbeat-url-file heartbeat-url'

mkdir -p /var/lib/rancher/k3s/server/db/snapshots
ctl snapshot save "/var/lib/rancher/k3s/server/db/snapshots/etcd-snapshot-s1-$(date +%s)" 2>save.log
run 0 'etcd-ops import --from-files /var/lib/rancher/k3s/server/db/snapshots --cluster-name k3s'

ETCDCTL_API=2 etcdctl --endpoints http://10.0.0.3:2379 set /coreos.com/network/config '{"Network":"10.1.0.0/16"}' >v2.log
cp -a /var/lib/standby /var/tmp/etcd.copy
show maintenance 0 'etcd-ops v2 export /var/tmp/etcd.copy'
show maintenance 0 'etcd-ops v2 migrate /var/tmp/etcd.copy --endpoints https://10.0.0.1:2379'

unset "${!ETCD_OPS_@}"
show fleet 0 'etcd-ops nats-config --dir /etc/nats --tls-ca /tls/ca.pem --tls-cert /tls/nats.pem --tls-key /tls/nats.key'
