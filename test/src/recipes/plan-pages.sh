#!/bin/bash
# Commands that only report: the plan for an edited configuration of a fleet, and the members of a cluster with a split brain.
. "${0%/*}/scenario.sh"

unset "${!ETCD_OPS_@}"

# write_clusters KEY_FILE MAX_BACKUPS POINT_IN_TIME_WINDOW
write_clusters() {
  cat >clusters.yaml <<END
clusters:
  - name: shop
    endpoints: [http://10.0.0.4:2379]
    store: { provider: Local, bucket: /var/backups/fleet }
    encryption: { recipients: [$(age-keygen -y "$1")] }
    retention: { policy: LimitBased, maxBackups: $2, pointInTimeWindowMs: $3 }
END
}

for key in old new; do age-keygen -o $key.txt 2>age.log; done
start_etcd shop http://10.0.0.4:2379 http://10.0.0.4:2380
start_nats
export ETCD_OPS_NATS_URL=nats://nats:4222
write_clusters old.txt 7 7d
# `up` gets a copy of the file, because it would apply the edit by itself.
printf '%s\n' 'stateDir: /var/lib/etcd-ops-up' 'http: 127.0.0.1:9100' | cat - clusters.yaml >up.yaml
etcd-ops up --config up.yaml --nats $ETCD_OPS_NATS_URL 2>up.log &
up=$!
await 'grep -q full-stored up.log'
etcdctl --endpoints http://10.0.0.4:2379 put /orders/1 paid >put.log
etcd-ops backup --cluster-name shop >backup.log 2>&1 || fail 'backup'
write_clusters new.txt 1 0
show apply 0 'etcd-ops apply --config clusters.yaml --plan'
stop $up
stop $nats
unset ETCD_OPS_NATS_URL

# start_member NUMBER [FLAG...]
start_member() {
  etcd --name "m$1" --data-dir "/var/lib/m$1" --listen-client-urls "http://10.0.0.$1:2379" --advertise-client-urls "http://10.0.0.$1:2379" \
    --listen-peer-urls "http://10.0.0.$1:2380" --initial-advertise-peer-urls "http://10.0.0.$1:2380" \
    --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380 "${@:2}" 2>"etcd-m$1.log" &
  members[$1]=$!
}

# put_on NUMBER KEY: a read waits for the member first, because a repeated write would add a revision.
put_on() {
  await "etcdctl --endpoints http://10.0.0.$1:2379 get $2"
  etcdctl --endpoints "http://10.0.0.$1:2379" --command-timeout 60s put "$2" paid >put.log || fail "put $2"
}

# m1 is forced to form a cluster of its own while the other members are down, and they then come back.
for number in 1 2 3; do start_member $number; done
put_on 1 /orders/1
for number in 1 2 3; do await "etcdctl --endpoints http://10.0.0.$number:2379 get /orders/1 | grep -q paid"; done
for number in 1 2 3; do stop "${members[number]}"; done
# It gets another peer port, because it would reply to the other members that they were removed, and they would exit.
start_member 1 --force-new-cluster --listen-peer-urls http://10.0.0.1:2381
for number in 2 3; do put_on 1 /orders/$number; done
for number in 2 3; do start_member $number; done
put_on 2 /orders/4
export ETCD_OPS_ENDPOINTS=http://10.0.0.1:2379,http://10.0.0.2:2379,http://10.0.0.3:2379
show members-split 8 'etcd-ops members'
