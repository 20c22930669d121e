# This file adds the example clusters to deploy/compose.yaml. Paths are relative to the top directory of the checkout.
# The file name contains `compose`, because Dependabot updates only such files.
x-restricted: &restricted
  read_only: true
  init: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  logging: { driver: json-file, options: { max-size: 10m, max-file: '3' } }

x-etcd: &etcd
  <<: *restricted
  image: ${ETCD_IMAGE:-quay.io/coreos/etcd:v3.5.36}
  restart: unless-stopped
  cap_add: [DAC_OVERRIDE]
  # Docker passes its proxy settings to every container, and the etcd members must not use the proxy to reach each other.
  environment: { NO_PROXY: '*', no_proxy: '*' }
  stop_grace_period: 10s
  mem_limit: 512m
  healthcheck:
    test: [CMD, etcdctl, '--endpoints=http://127.0.0.1:2379', endpoint, health]
    interval: 2s
    timeout: 3s
    retries: 30
    start_period: 5m

# Only `nats-config` builds or pulls the etcd-ops image. Otherwise every other service would first try to pull it, and print an error.
x-built: &built { pull_policy: never }

services:
  etcd-lone:
    <<: *etcd
    command:
      - etcd
      - --name=lone
      - --data-dir=/var/lib/etcd
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://etcd-lone:2379
    volumes: ['etcd-lone:/var/lib/etcd']

  etcd-1:
    <<: *etcd
    command:
      - etcd
      - --name=etcd-1
      - --data-dir=/var/lib/etcd
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://etcd-1:2379
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://etcd-1:2380
      - &members --initial-cluster=etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
    volumes: ['etcd-1:/var/lib/etcd']

  etcd-2:
    <<: *etcd
    command:
      - etcd
      - --name=etcd-2
      - --data-dir=/var/lib/etcd
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://etcd-2:2379
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://etcd-2:2380
      - *members
    volumes: ['etcd-2:/var/lib/etcd']

  etcd-3:
    <<: *etcd
    command:
      - etcd
      - --name=etcd-3
      - --data-dir=/var/lib/etcd
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://etcd-3:2379
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://etcd-3:2380
      - *members
    volumes: ['etcd-3:/var/lib/etcd']

  # ETCD_OPS_S3_IMAGE may be any image that has sh and versitygw.
  s3:
    <<: *restricted
    image: ${ETCD_OPS_S3_IMAGE:-versity/versitygw:v1.8.0}
    profiles: [s3]
    entrypoint: [sh, /start-s3.sh]
    # The container runs as root, and makes the services' user the owner of the access keys.
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    restart: unless-stopped
    stop_grace_period: 10s
    mem_limit: 256m
    tmpfs: ['/tmp:size=64m,mode=1777']
    volumes: ['./deploy/compose/start-s3.sh:/start-s3.sh:ro', 's3-data:/data', 's3-keys:/s3']
    healthcheck:
      # The check looks for a listener on port 7480 (hexadecimal 1D38), because the image has no HTTP client.
      test: [CMD-SHELL, "grep -q ':1D38 .* 0A ' /proc/net/tcp /proc/net/tcp6"]
      interval: 2s
      timeout: 3s
      retries: 30
      start_period: 5m

  nats-config:
    build: { context: ., dockerfile: deploy/Dockerfile }

  setup: *built

  # The examples need no set-up, so `prepare` only makes the files readable.
  prepare: { <<: *built, entrypoint: [sh, /app/compose/share-files.sh, /project, /fleet, /keys] }

  # `apply` runs without --prune, so that clusters that you have added are kept.
  apply:
    <<: *built
    entrypoint: [sh, /app/compose/start-apply.sh, --config=/config/clusters.yaml --console]
    command: [apply, --config=/config/clusters.yaml, --console, --wait=10m]
    volumes: [&config './deploy/compose:/config:ro', &s3-keys 's3-keys:/s3:ro']

  apply-s3:
    <<: [*restricted, *built]
    image: ${ETCD_OPS_IMAGE:-etcd-ops:local}
    profiles: [s3]
    command: [apply, --config=/config/clusters-s3.yaml, --wait=10m]
    environment:
      ETCD_OPS_NATS_URL: nats://nats:4222
      ETCD_OPS_NATS_NKEY_FILE: /users/operator/user.nk
      ETCD_OPS_NATS_OPS_NKEY_FILE: /users/operator-ops/user.nk
    healthcheck: { disable: true }
    depends_on: { apply: { condition: service_completed_successfully }, s3: { condition: service_healthy } }
    volumes: [*config, *s3-keys, 'user-operator:/users/operator:ro', 'user-operator-ops:/users/operator-ops:ro']

  scheduler:
    <<: *built
    # This dependency is needed because `up --wait` accepts a container that exits only if another service depends on it.
    depends_on: { apply-s3: { condition: service_completed_successfully, required: false } }

  watcher: { <<: *built, volumes: [*s3-keys] }
  uploader: { <<: *built, volumes: [*s3-keys] }
  garbage-collector: { <<: *built, volumes: [*s3-keys] }
  maintainer: { <<: *built, volumes: [*s3-keys] }
  cli: { <<: *built, volumes: [*s3-keys] }

  restorer:
    <<: *built
    environment:
      WRITE_ACCESS: ETCD_OPS_UNDELETE_AUTH_DIR=/writers
      # The example members are containers, so `recover cluster --ssh` cannot replace their data.
      ETCD_OPS_RESTORE_HOSTS_WITHOUT_SSH: etcd-1,etcd-2,etcd-3
    volumes: [*s3-keys, './deploy/compose/writers:/writers:ro']

  gateway:
    <<: *built
    environment: { ETCD_OPS_GATEWAY_ACCESS_FILE: /config/console.yaml }
    volumes: [*config]

volumes:
  etcd-lone:
  etcd-1:
  etcd-2:
  etcd-3:
  s3-data:
  s3-keys:
