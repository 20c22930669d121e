# This file runs the tutorial: the fleet of deploy/compose.yaml with two example clusters. For production, see
# docs/operations/compose-fleet.md.
#
#   docker compose up --build --wait                     # returns when all containers are healthy; backups start immediately
#   docker compose up --wait --scale watcher=3 --scale uploader=3
#   docker compose run --rm cli status                   # runs the command line as the fleet's administrator
#   docker compose run --rm nats-box nats req --timeout 5m etcdops.restore '{"cluster":"three","allMembers":true,"wait":true}'
#   docker compose run --rm cli apply --config /fleet/clusters.yaml   # adds your own clusters from deploy/fleet
#   docker compose --profile s3 up --wait                # adds an S3 server, and backs up to it
#   docker compose --profile observe up --wait           # adds Prometheus on :9090 and Grafana on :3000
#   docker compose --profile console up --wait           # adds the web console on :8080; the next command creates its user
#   docker compose run --rm cli ui-user add ada --role admin --all-clusters --nats nats://nats:4222
#     With ETCD_OPS_CONSOLE_WRITES=yes in the environment, the console can also modify the running clusters.
#
# To move this fleet to a release's Compose archive and keep its volumes, extract the archive, and copy deploy/fleet to `fleet` there
# before you run `setup`. Then add COMPOSE_PROJECT_NAME=etcd-ops to .env, and run `docker compose up --wait --remove-orphans`.
name: etcd-ops

include:
  - path: [deploy/compose.yaml, deploy/compose/compose.examples.yaml]
    project_directory: .
    env_file: deploy/compose/examples.env
