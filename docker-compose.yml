# A whole fleet on one machine: NATS with least rights, two etcd clusters, all services.
#
#   docker compose up --build --wait                     # ends when all is healthy; backups begin at once
#   docker compose up --wait --scale watcher=3 --scale uploader=3
#   docker compose run --rm cli status                   # the command line, as the fleet's operator
#   docker compose run --rm nats-box nats req --timeout 5m etcdops.restore '{"cluster":"three","allMembers":true,"wait":true}'
#   docker compose run --rm cli apply --config /fleet/clusters.yaml   # your own clusters, from the folder deploy/fleet
#   docker compose --profile s3 up --wait                # an S3 server, and backups in it
#   docker compose --profile observe up --wait           # Prometheus on :9090, Grafana on :3000
#   docker compose --profile console up --wait           # the console on :8080, for this user:
#   docker compose run --rm cli ui-user add ada --role admin --nats nats://nats:4222
#     With ETCD_OPS_CONSOLE_WRITES=yes in the environment, the console also changes the running clusters.
#
# Secrets are made at the first start and live in volumes of their own: each service sees its own alone.
name: etcd-ops

x-restricted: &restricted
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  logging: { driver: json-file, options: { max-size: 10m, max-file: '3' } }

# nats-config, the first of them, builds it.
x-etcd-ops: &etcd-ops
  <<: *restricted
  image: ${ETCD_OPS_IMAGE:-etcd-ops:local}
  init: true
  user: '1000:1000'
  tmpfs: ['/tmp:size=64m,mode=1777']

x-environment: &environment
  ETCD_OPS_NATS_URL: nats://nats:4222
  ETCD_OPS_LOG_LEVEL: ${ETCD_OPS_LOG_LEVEL:-info}

# Your own clusters.yaml, with the certificates and secrets that it names.
x-fleet: &fleet ${ETCD_OPS_FLEET_DIR:-./deploy/fleet}:/fleet:ro

x-service: &service
  <<: *etcd-ops
  restart: unless-stopped
  stop_grace_period: 40s
  mem_limit: 400m
  cpus: 2

x-etcd: &etcd
  <<: *restricted
  image: ${ETCD_IMAGE:-quay.io/coreos/etcd:v3.5.16}
  restart: unless-stopped
  cap_add: [DAC_OVERRIDE]
  # Docker hands its proxy to each container, and the members would look for each other there.
  environment: &no-proxy { NO_PROXY: '*', no_proxy: '*' }
  stop_grace_period: 10s
  mem_limit: 512m
  healthcheck:
    test: [CMD, etcdctl, '--endpoints=http://127.0.0.1:2379', endpoint, health]
    interval: 2s
    timeout: 3s
    retries: 30
    start_period: 5m

services:
  # Rights and secrets; those of the first start stay.
  nats-config:
    <<: *etcd-ops
    build: { context: ., dockerfile: deploy/Dockerfile }
    command: [nats-config, --dir, /nats, --users-dir, /users, --auth, nkey]
    healthcheck: { disable: true }
    volumes:
      - nats-config:/nats
      - nats-data:/data
      - user-scheduler:/users/scheduler
      - user-watcher:/users/watcher
      - user-uploader:/users/uploader
      - user-garbage-collector:/users/garbage-collector
      - user-maintainer:/users/maintainer
      - user-restorer:/users/restorer
      - user-restorer-ops:/users/restorer-ops
      - user-operator:/users/operator
      - user-operator-ops:/users/operator-ops
      - user-mirror:/users/mirror
      - user-observer:/users/observer
      - user-observer-ops:/users/observer-ops
      - user-reader-ops:/users/reader-ops
      - user-gateway:/users/gateway
      - user-gateway-writer:/users/gateway-writer

  nats:
    <<: *restricted
    image: ${NATS_IMAGE:-nats:2.15-alpine}
    command: [nats-server, --config, /nats/nats-server.conf]
    user: '1000:1000'
    restart: unless-stopped
    depends_on: { nats-config: { condition: service_completed_successfully } }
    ports: ['127.0.0.1:${ETCD_OPS_NATS_PORT-4222}:4222']
    volumes: ['nats-config:/nats:ro', 'nats-data:/data']
    tmpfs: ['/tmp:size=16m,mode=1777']
    stop_grace_period: 10s
    mem_limit: 512m
    healthcheck:
      # The wget of BusyBox ignores no_proxy, so -Y turns the proxy off.
      test: [CMD, wget, -Y, 'off', -q, --spider, 'http://127.0.0.1:8222/healthz?js-enabled-only=true']
      interval: 2s
      timeout: 3s
      retries: 30
      start_period: 5m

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
    # It runs as root, and hands the keys over to the services' user.
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    restart: unless-stopped
    init: true
    stop_grace_period: 10s
    mem_limit: 256m
    tmpfs: ['/tmp:size=64m,mode=1777']
    volumes: ['./deploy/compose/start-s3.sh:/start-s3.sh:ro', 's3-data:/data', 's3-keys:/s3']
    healthcheck:
      # Whether port 7480 (1D38) is listened on: the image has no client that could ask.
      test: [CMD-SHELL, "grep -q ':1D38 .* 0A ' /proc/net/tcp /proc/net/tcp6"]
      interval: 2s
      timeout: 3s
      retries: 30
      start_period: 5m

  # Makes the streams and registers the clusters, then ends.
  apply: &apply
    <<: *etcd-ops
    command: [apply, --config=/config/clusters.yaml, --console, &wait --wait=10m]
    environment: &operator
      <<: *environment
      ETCD_OPS_NATS_NKEY_FILE: /users/operator/user.nk
      ETCD_OPS_NATS_OPS_NKEY_FILE: /users/operator-ops/user.nk
    healthcheck: { disable: true }
    depends_on: { nats: { condition: service_healthy } }
    volumes:
      - ./deploy/compose:/config:ro
      - user-operator:/users/operator:ro
      - user-operator-ops:/users/operator-ops:ro
      - backups:/backups:ro
      - s3-keys:/s3:ro

  apply-s3:
    <<: *apply
    profiles: [s3]
    command: [apply, --config=/config/clusters-s3.yaml, *wait]
    depends_on: { apply: { condition: service_completed_successfully }, s3: { condition: service_healthy } }

  scheduler:
    <<: *service
    command: [service, scheduler]
    environment:
      <<: *environment
      ETCD_OPS_NATS_NKEY_FILE: /users/scheduler/user.nk
      ETCD_OPS_SCHEDULER_NOTIFICATIONS: ${ETCD_OPS_SCHEDULER_NOTIFICATIONS:-}
    # `up --wait` accepts the end of a job only where a service depends on it.
    depends_on:
      apply: { condition: service_completed_successfully }
      apply-s3: { condition: service_completed_successfully, required: false }
    volumes: ['user-scheduler:/users/scheduler:ro']

  watcher:
    <<: *service
    command: [service, watcher]
    environment: { <<: *environment, ETCD_OPS_NATS_NKEY_FILE: /users/watcher/user.nk }
    depends_on: { apply: { condition: service_completed_successfully } }
    volumes: ['user-watcher:/users/watcher:ro', 'backups:/backups', 's3-keys:/s3:ro', *fleet]

  uploader:
    <<: *service
    command: [service, uploader]
    environment: { <<: *environment, ETCD_OPS_NATS_NKEY_FILE: /users/uploader/user.nk }
    depends_on: { apply: { condition: service_completed_successfully } }
    # The spool is of each container alone.
    volumes: ['user-uploader:/users/uploader:ro', 'backups:/backups', 's3-keys:/s3:ro', *fleet, /spool]

  garbage-collector:
    <<: *service
    command: [service, garbage-collector]
    environment: { <<: *environment, ETCD_OPS_NATS_NKEY_FILE: /users/garbage-collector/user.nk }
    depends_on: { apply: { condition: service_completed_successfully } }
    volumes: ['user-garbage-collector:/users/garbage-collector:ro', 'backups:/backups', 's3-keys:/s3:ro', *fleet]

  maintainer:
    <<: *service
    command: [service, maintainer]
    environment: { <<: *environment, ETCD_OPS_NATS_NKEY_FILE: /users/maintainer/user.nk }
    depends_on: { apply: { condition: service_completed_successfully } }
    volumes: ['user-maintainer:/users/maintainer:ro', 'backups:/backups', 's3-keys:/s3:ro', *fleet]

  restorer:
    <<: *service
    command: [service, restorer]
    environment:
      <<: *environment
      ETCD_OPS_NATS_NKEY_FILE: /users/restorer/user.nk
      ETCD_OPS_NATS_OPS_NKEY_FILE: /users/restorer-ops/user.nk
      ETCD_OPS_RESTORE_ROOTS: /restored
      # Unset by default: then nothing writes to the clusters.
      ETCD_OPS_UNDELETE_AUTH_DIR: ${ETCD_OPS_CONSOLE_WRITES:+/writers}
    depends_on: { apply: { condition: service_completed_successfully } }
    volumes:
      - ./deploy/compose/writers:/writers:ro
      - user-restorer:/users/restorer:ro
      - user-restorer-ops:/users/restorer-ops:ro
      - backups:/backups
      - restored:/restored
      - s3-keys:/s3:ro
      - *fleet
      - /spool

  # The console. Behind another name than localhost it needs TLS (docs/operations/console.md).
  gateway:
    <<: *service
    profiles: [console]
    command: [service, gateway]
    environment:
      <<: *environment
      ETCD_OPS_NATS_NKEY_FILE: /users/gateway/user.nk
      ETCD_OPS_GATEWAY_ACCESS_FILE: /config/console.yaml
      ETCD_OPS_GATEWAY_WRITER_NKEY_FILE: ${ETCD_OPS_CONSOLE_WRITES:+/users/gateway-writer/user.nk}
    depends_on: { apply: { condition: service_completed_successfully } }
    ports: ['127.0.0.1:${ETCD_OPS_CONSOLE_PORT-8080}:8080']
    volumes:
      - user-gateway:/users/gateway:ro
      - user-gateway-writer:/users/gateway-writer:ro
      - ./deploy/compose:/config:ro

  # The command line as the fleet's operator, with the repositories and what was restored: docker compose run --rm cli cluster list,
  # docker compose run --rm cli list --bucket /backups --cluster-name lone
  # For `recover --ssh`, lend it your keys or your agent: docker compose run --rm -u root -v ~/.ssh:/ssh:ro -v "$SSH_AUTH_SOCK":/ssh-agent cli ...
  cli:
    <<: *etcd-ops
    profiles: [tools]
    entrypoint: [sh, /start-cli.sh]
    command: [help]
    # Only with `-u root` do these apply: to read your keys, to become the services' user, and to pass signals on to the command.
    cap_add: [CHOWN, DAC_OVERRIDE, SETGID, SETUID, KILL]
    tmpfs: ['/tmp:size=64m,mode=1777', '/home/node/.ssh:size=16m,mode=700,uid=1000,gid=1000']
    healthcheck: { disable: true }
    # What it has to unpack may be larger than /tmp.
    environment:
      <<: *operator
      TMPDIR: /spool
      # The home folder is read-only, and `get` and `diff` keep an index.
      XDG_CACHE_HOME: /spool/cache
    volumes:
      - ./deploy/compose/start-cli.sh:/start-cli.sh:ro
      - user-operator:/users/operator:ro
      - user-operator-ops:/users/operator-ops:ro
      - backups:/backups
      - restored:/restored
      - s3-keys:/s3:ro
      - *fleet
      - /spool

  # The official tools, as who asks for restores and facts: docker compose run --rm nats-box nats micro ls
  nats-box:
    image: ${NATS_BOX_IMAGE:-natsio/nats-box:0.14.5}
    profiles: [tools]
    environment: { NATS_URL: 'nats://nats:4222', NATS_NKEY: /users/operator-ops/user.nk }
    volumes: ['user-operator-ops:/users/operator-ops:ro', 'user-observer-ops:/users/observer-ops:ro']

  prometheus:
    <<: *restricted
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v2.55.1}
    profiles: [observe]
    restart: unless-stopped
    ports: ['127.0.0.1:${ETCD_OPS_PROMETHEUS_PORT-9090}:9090']
    volumes: ['./deploy/prometheus:/etc/prometheus:ro', 'prometheus:/prometheus']
    stop_grace_period: 30s
    mem_limit: 512m
    healthcheck:
      test: [CMD, wget, -Y, 'off', -q, --spider, 'http://127.0.0.1:9090/-/ready']
      interval: 2s
      timeout: 3s
      retries: 30
      start_period: 5m

  grafana:
    image: ${GRAFANA_IMAGE:-grafana/grafana:11.3.1}
    <<: *restricted
    profiles: [observe]
    restart: unless-stopped
    tmpfs: ['/tmp:size=64m,mode=1777']
    depends_on: { prometheus: { condition: service_healthy } }
    environment: { <<: *no-proxy, GF_AUTH_ANONYMOUS_ENABLED: 'true', GF_USERS_DEFAULT_THEME: system }
    ports: ['127.0.0.1:${ETCD_OPS_GRAFANA_PORT-3000}:3000']
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/dashboards:/var/lib/grafana/dashboards:ro
      - grafana:/var/lib/grafana
    mem_limit: 512m
    healthcheck:
      test: [CMD, wget, -Y, 'off', -q, --spider, 'http://127.0.0.1:3000/api/health']
      interval: 2s
      timeout: 3s
      retries: 30
      start_period: 5m

volumes:
  nats-config:
  nats-data:
  user-scheduler:
  user-watcher:
  user-uploader:
  user-garbage-collector:
  user-maintainer:
  user-restorer:
  user-restorer-ops:
  user-operator:
  user-operator-ops:
  user-mirror:
  user-observer:
  user-observer-ops:
  user-reader-ops:
  user-gateway:
  user-gateway-writer:
  etcd-lone:
  etcd-1:
  etcd-2:
  etcd-3:
  s3-data:
  s3-keys:
  backups:
  restored:
  prometheus:
  grafana:
