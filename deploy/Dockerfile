# This one image runs every service and the command line, for example `etcd-ops service watcher` or `etcd-ops restore ...`.
# The file uses only features of Dockerfile 1.2, so that every builder supports it.
# Each argument below can select another base image. The defaults are named stages, because Dependabot updates only literal FROM lines.
ARG NODE_IMAGE=default-node
ARG NATS_IMAGE=default-nats
ARG BASE_IMAGE=default-base
ARG ETCD_IMAGE=default-etcd

FROM node:24-bookworm-slim AS default-node
# This stage provides nats-server for `snapshot` and `up`, which start a private NATS server.
FROM nats:2.15-alpine AS default-nats
# The base image must be the same Debian release as the Node image, because the `node` binary is copied into it, without npm.
FROM debian:bookworm-slim AS default-base
# This stage provides etcd and etcdctl for `at -- etcdctl` and `verify --boot`.
FROM quay.io/coreos/etcd:v3.5.36 AS default-etcd

FROM ${NATS_IMAGE} AS nats

FROM ${ETCD_IMAGE} AS etcd

FROM ${NODE_IMAGE} AS program
ARG PNPM_VERSION=12.32.0
ENV CI=true
RUN npm install --global --no-fund --no-audit --loglevel=error pnpm@${PNPM_VERSION}
WORKDIR /app
COPY package.json pnpm-lock.yaml pnpm-workspace.yaml .pnpmfile.cjs ./
COPY patches patches
RUN --mount=type=cache,id=etcd-ops-pnpm,target=/pnpm pnpm fetch --prod --store-dir /pnpm
COPY packages packages
COPY services services
COPY tsconfig.base.json ./
# The runbooks are built into the console.
COPY docs/operations docs/operations
COPY docs/zh/operations docs/zh/operations
# The test kit is used only by tests, but the lockfile requires its package.json.
COPY test/kit/package.json test/kit/
COPY tools/build/bundle.ts tools/build/
# The build bundles the program into a few files (docs/internals/DESIGN.md), and only those files go into the image.
RUN --mount=type=cache,id=etcd-ops-pnpm,target=/pnpm \
    pnpm install --prod --frozen-lockfile --offline --ignore-scripts --store-dir /pnpm --filter etcd-ops --filter '@etcd-ops/cli...' \
 && name=$(node tools/build/bundle.ts /bundle) \
 && mv "/bundle/$name" /program

FROM ${BASE_IMAGE}
LABEL org.opencontainers.image.title="etcd-ops" \
      org.opencontainers.image.description="Continuous backup, exact restore and maintenance of fleets of etcd" \
      org.opencontainers.image.licenses="Apache-2.0"
ENV NODE_ENV=production \
    # These settings make long-running processes return freed memory to the system (docs/operations/monitoring.md, Memory).
    MALLOC_ARENA_MAX=2 MALLOC_MMAP_THRESHOLD_=131072 MALLOC_TRIM_THRESHOLD_=131072 \
    # Node gets a larger thread pool, because a hanging mount can block four threads, which is the whole default pool.
    UV_THREADPOOL_SIZE=16 \
    ETCD_OPS_HTTP_PORT=9100 ETCD_OPS_STATE_DIR=/state ETCD_OPS_SPOOL_DIR=/spool
# The OpenSSH client is for `recover --ssh`. The image contains no SSH keys, and no service runs ssh. The Compose set-up generates its keys
# with age and OpenSSL. The entry point runs tini as process 1.
RUN apt-get update && apt-get install --yes --no-install-recommends openssh-client age openssl tini && rm -rf /var/lib/apt/lists/*
# The mount points are created with the service's user as owner, because a new volume inherits the owner of its mount point.
RUN groupadd --gid 1000 node && useradd --uid 1000 --gid node --create-home node \
 && mkdir -p /state /spool /backups /restored /data /keys /nats /users \
 && cd /users && mkdir scheduler watcher uploader garbage-collector gateway maintainer restorer restorer-ops operator operator-ops observer observer-ops reader-ops mirror gateway-writer \
 && chown -R node:node /state /spool /backups /restored /data /keys /nats /users
COPY --from=program /usr/local/bin/node /usr/local/bin/node
COPY --from=nats /usr/local/bin/nats-server /usr/local/bin/nats-server
# etcd is installed outside PATH. A restorer that finds etcd starts it in every test restore, which may exceed its memory limit.
COPY --from=etcd /usr/local/bin/etcd /usr/local/bin/etcdctl /opt/etcd/
COPY --from=program /program /app/program
COPY --chmod=0755 deploy/etcd-ops.sh /usr/local/bin/etcd-ops
COPY --chmod=0755 deploy/ready.sh /usr/local/bin/etcd-ops-ready
COPY --chmod=0755 deploy/compose/image deploy/compose/console.yaml /app/compose/
# The state directory has the changes that are not uploaded yet, so it must outlive the container.
VOLUME /state
USER node
WORKDIR /state
EXPOSE 9100
# The start period is long, because the first start may take minutes on a busy machine. Failed checks do not count during that period.
HEALTHCHECK --interval=3s --timeout=3s --retries=10 --start-period=5m \
  CMD ["etcd-ops-ready"]
ENTRYPOINT ["etcd-ops"]
CMD ["help"]
