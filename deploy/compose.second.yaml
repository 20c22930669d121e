# This file adapts compose.yaml for a second machine, whose services connect to NATS on the first (docs/operations/compose-fleet.md).
services:
  nats-config: { deploy: { replicas: 0 } }
  nats: { deploy: { replicas: 0 } }
  # The first machine registers the clusters.
  apply: { entrypoint: ['true'] }
  scheduler: { volumes: ['./users/scheduler:/users/scheduler:ro'] }
  watcher: { volumes: ['./users/watcher:/users/watcher:ro'] }
  uploader: { volumes: ['./users/uploader:/users/uploader:ro'] }
  garbage-collector: { volumes: ['./users/garbage-collector:/users/garbage-collector:ro'] }
  maintainer: { volumes: ['./users/maintainer:/users/maintainer:ro'] }
  restorer: { volumes: ['./users/restorer:/users/restorer:ro', './users/restorer-ops:/users/restorer-ops:ro'] }
