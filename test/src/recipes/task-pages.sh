#!/bin/bash
# Gives small clusters the history and the faults that the task pages describe.
. "${0%/*}/scenario.sh"

# A cluster with a history and an accident.
start_prod
start_etcd staging http://10.0.0.2:2379 http://10.0.0.2:2380
start_etcd standby http://10.0.0.3:2379 http://10.0.0.3:2380
ctl put /config/limits 100
ctl put /config/mode strict
for number in $(seq 30); do ctl put "/routes/$number" "10.1.0.$number:8080"; done
start_daemon
put_stored /config/limits 250
put_stored /config/quota 20
ctl del --prefix /config/
await 'etcd-ops deleted | grep /config/'
show moments 0 'etcd-ops history /config/limits --diff'
show moments 0 'etcd-ops diff 33 latest --prefix /config/'
show moments 0 'etcd-ops get --prefix /config/ --before-delete'
show undelete 0 'etcd-ops undelete --prefix /config/ --yes'
put_stored /orders/1 paid
show monitoring 0 'etcd-ops status --cluster-name prod'
show restore 0 'etcd-ops restore --bucket /var/backups/etcd --cluster-name prod --data-dir /var/lib/etcd-restored --name m1 --initial-cluster m1=http://10.0.0.1:2380'
rm -r /var/lib/etcd-restored
await 'LANG=C etcd-ops status | grep -q "all is well"'
show monitoring 0 'etcd-ops check --no-etcd --no-probe --max-age 25h'

stop $daemon

etcd-ops mirror --from-repository --to-endpoints http://10.0.0.3:2379 >mirror.log 2>&1 || fail 'mirror --from-repository'
show mirror 0 'etcd-ops mirror compare --to-endpoints http://10.0.0.3:2379'

# A delta is lost, and returns from a copy.
run 0 'etcd-ops copy --to-bucket /data/second-disk'
rm "$(find /var/backups/etcd/prod/t00000001/delta -type f | sort | sed -n 2p)"
run 5 'etcd-ops restore --bucket /var/backups/etcd --cluster-name prod --data-dir /var/lib/etcd-restored'
show restore 0 'etcd-ops copy --bucket /data/second-disk --cluster-name prod --to-bucket /var/backups/etcd'
run 0 'etcd-ops verify --bucket /var/backups/etcd --cluster-name prod'

run 0 'etcd-ops export --layout gardener --to-dir ~/default.bkp --to-cluster-name etcd-main'
run 0 'etcd-ops list --bucket ~/default.bkp --cluster-name etcd-main'
run 0 'etcd-ops import --from-dir ~/default.bkp --from-cluster-name etcd-main --cluster-name etcd-main'

mkdir -p /etc/kubernetes/pki && cp ca.crt /etc/kubernetes/pki/ && cp client.key /etc/kubernetes/pki/sa.key
age-keygen -o files-key.txt 2>age.log && age-keygen -y files-key.txt >files-key.pub
show kubernetes 0 'etcd-ops snapshot --once --preset recommended --with-files /etc/kubernetes --files-recipients "$(cat files-key.pub)" --log-level warn'
show kubernetes 0 'etcd-ops restore --files-to /var/tmp/files --identity-file files-key.txt'

run 0 'etcd-ops gc plan --keep-daily 30 --keep-monthly 12 --point-in-time-window 7d'
show proofs 0 "etcd-ops verify --then 'etcdctl get /config/limits | grep -q .'"
run 11 "etcd-ops verify --then 'etcdctl get /config/timeout | grep -q .'"
show ensure 0 'etcd-ops ensure --bucket /var/backups/etcd --cluster-name prod --data-dir /var/lib/etcd'

# The cluster is restored to an earlier revision, and later replaced by an empty one.
stop $prod && rm -r /var/lib/m1
etcd-ops restore --no-bump --revision 35 --data-dir /var/lib/m1 --name m1 --initial-cluster m1=http://10.0.0.1:2380 \
  --initial-advertise-peer-urls http://10.0.0.1:2380 >restore.log 2>&1
start_prod
start_daemon
await 'grep -q full-stored daemon.log'
await 'etcd-ops list | grep "before timeline 2"'
show diverged 0 'etcd-ops list --bucket /var/backups/etcd --cluster-name prod'
etcd-ops unpin "$(LANG=C etcd-ops list | sed -n 's/.*replaced or restored (\(.*\))$/\1/p')" >unpin.log 2>&1
stop $daemon
stop $prod && rm -r /var/lib/m1
start_prod --initial-cluster-token another
start_daemon
await 'grep -q full-stored daemon.log'
# The pin may appear later than the full snapshot, together with the first delta of the timeline.
await 'etcd-ops list | grep "before timeline 3"'
show diverged 8 'etcd-ops check --no-etcd --no-probe --bucket /var/backups/etcd --cluster-name prod'
stop $daemon

# A fleet, which then loses its NATS.
unset "${!ETCD_OPS_@}"
cat >clusters.yaml <<'END'
stateDir: /var/lib/etcd-ops-up
http: 127.0.0.1:9100
clusters:
  - name: prod
    endpoints: [https://10.0.0.1:2379]
    tls: { caFile: ca.crt, certFile: client.crt, keyFile: client.key }
    store: { provider: Local, bucket: /var/backups/fleet }
END
start_nats
export ETCD_OPS_NATS_URL=nats://nats:4222
etcd-ops up --config clusters.yaml --nats $ETCD_OPS_NATS_URL 2>up.log &
up=$!
await 'grep -q full-stored up.log'
show fleet 0 'etcd-ops cluster add --preset recommended --cluster-name staging --endpoints http://10.0.0.2:2379 --bucket /var/backups/fleet --label env=staging'
await '[ "$(grep -c full-stored up.log)" -ge 2 ]'
show fleet 0 'etcd-ops cluster edit --cluster-name staging --set snapshots.schedule="0 */6 * * *"'
stop $up
stop $nats
start_nats
show fleet 0 'etcd-ops fleet rebuild --from-store --bucket /var/backups/fleet --dry-run'
etcd-ops fleet rebuild --from-store --bucket /var/backups/fleet --yes >rebuild.log 2>&1 || fail 'fleet rebuild'
etcd-ops up --config clusters.yaml --nats $ETCD_OPS_NATS_URL 2>up.log &
await '[ "$(LANG=C etcd-ops status --verbose | grep -c "up to date with etcd")" = 2 ]'
show fleet 0 'etcd-ops cluster remove --cluster-name staging --yes'
