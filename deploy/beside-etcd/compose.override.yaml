# Backups and restores for the service "etcd". Put this file beside your Compose file, and its variables into .env.
# The manual is docs/operations/compose.md.
x-etcd-ops: &etcd-ops
  image: ${ETCD_OPS_IMAGE:-etcd-ops:local}
  # Docker creates the folder of the backups for root, and only root can give restored files to the user of etcd.
  user: root
  init: true
  networks: ['${ETCD_NETWORK:-default}']
  environment:
    ETCD_OPS_ENDPOINTS: http://etcd:2379
    ETCD_OPS_BUCKET: /backups
    ETCD_OPS_CLUSTER_NAME: etcd
    ETCD_OPS_COMMAND_PREFIX: docker compose exec backup etcd-ops
    TZ: ${TZ:-UTC}

services:
  backup:
    <<: *etcd-ops
    command: snapshot --preset recommended
    # It then stops before etcd, and stores the last writes.
    depends_on: [etcd]
    hostname: backup
    restart: unless-stopped
    stop_grace_period: 1m
    # The backups are in a folder, because `docker compose down --volumes` would delete a volume.
    volumes: ['./etcd-backups:/backups', 'etcd-ops-state:/state']

  restore:
    <<: *etcd-ops
    profiles: [restore]
    entrypoint: [etcd-ops, restore, --replace, '--data-dir=/etcd/${ETCD_SUBFOLDER:-}']
    healthcheck: { disable: true }
    volumes: ['./etcd-backups:/backups:ro', '${ETCD_VOLUME:?name the folder or volume of etcd in .env}:/etcd']

volumes:
  etcd-ops-state: {}
