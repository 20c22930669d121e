# The demonstration: the fleet of deploy/compose.yaml, with two example clusters. For production, see docs/operations/compose-fleet.md.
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
name: etcd-ops

include:
  - path: [deploy/compose.yaml, deploy/compose/compose.examples.yaml]
    project_directory: .
    env_file: deploy/compose/examples.env
