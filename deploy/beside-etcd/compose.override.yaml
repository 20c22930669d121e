# This file adds backups and restores for your Compose service "etcd". Copy it next to your Compose file, and set its environment variables
# in .env. See docs/operations/compose.md.
x-etcd-ops: &etcd-ops
  image: ${ETCD_OPS_IMAGE:-etcd-ops:local}
  # The containers run as root, because root owns the backup directory that Docker creates, and only root can change the owner of the
  # restored files to etcd's user.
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
    # This dependency makes the backup container stop before etcd, so that it can upload the last writes.
    depends_on: [etcd]
    hostname: backup
    restart: unless-stopped
    stop_grace_period: 1m
    # The backups are in a host directory, because `docker compose down --volumes` would delete a volume.
    volumes: ['./etcd-backups:/backups', 'etcd-ops-state:/state']

  restore:
    <<: *etcd-ops
    profiles: [restore]
    entrypoint: [etcd-ops, restore, --replace, '--data-dir=/etcd/${ETCD_SUBFOLDER:-}']
    healthcheck: { disable: true }
    volumes:
      - './etcd-backups:/backups:ro'
      # The restore includes the changes that the backup container has not uploaded yet.
      - 'etcd-ops-state:/state:ro'
      - '${ETCD_VOLUME:?name the folder or volume of etcd in .env}:/etcd'

volumes:
  etcd-ops-state: {}
