# One image for all services and the command line: `etcd-ops service watcher`, `etcd-ops restore ...`.
# Only features of Dockerfile 1.2, so that every builder takes it.
# Each of these arguments may name another image. Their defaults are stages, because Dependabot reads only literal FROM lines.
ARG NODE_IMAGE=default-node
ARG NATS_IMAGE=default-nats
ARG BASE_IMAGE=default-base
ARG ETCD_IMAGE=default-etcd

FROM node:24-bookworm-slim AS default-node
# For `snapshot` and `up`, which start a NATS server of their own.
FROM nats:2.15-alpine AS default-nats
# Of the same release of Debian as Node's: it gets the program `node` alone, without npm and its libraries.
FROM debian:bookworm-slim AS default-base
# For `at -- etcdctl` and `verify --boot`.
FROM quay.io/coreos/etcd:v3.5.37 AS default-etcd

FROM ${NATS_IMAGE} AS nats

FROM ${ETCD_IMAGE} AS etcd

FROM ${NODE_IMAGE} AS program
ARG PNPM_VERSION=12.21.0
ENV CI=true
RUN npm install --global --no-fund --no-audit --loglevel=error pnpm@${PNPM_VERSION}
WORKDIR /app
COPY package.json pnpm-lock.yaml pnpm-workspace.yaml .pnpmfile.cjs ./
COPY patches patches
RUN --mount=type=cache,id=etcd-ops-pnpm,target=/pnpm pnpm fetch --prod --store-dir /pnpm
COPY packages packages
COPY services services
COPY tsconfig.base.json ./
# The console has the runbooks built in.
COPY docs/operations docs/operations
COPY docs/zh/operations docs/zh/operations
# The lockfile links the packages to this one, which only their tests use.
COPY test/kit/package.json test/kit/
COPY tools/build/bundle.ts tools/build/
# All that a process loads becomes a few files (docs/internals/DESIGN.md), and only these are in the image.
RUN --mount=type=cache,id=etcd-ops-pnpm,target=/pnpm \
    pnpm install --prod --frozen-lockfile --offline --ignore-scripts --store-dir /pnpm --filter etcd-ops --filter '@etcd-ops/cli...' \
 && name=$(node tools/build/bundle.ts /bundle) \
 && mv "/bundle/$name" /program

FROM ${BASE_IMAGE}
LABEL org.opencontainers.image.title="etcd-ops" \
      org.opencontainers.image.description="Continuous backup, exact restore and maintenance of fleets of etcd" \
      org.opencontainers.image.licenses="Apache-2.0"
ENV NODE_ENV=production \
    # What runs for months gives freed memory back (docs/operations/monitoring.md, Memory).
    MALLOC_ARENA_MAX=2 MALLOC_MMAP_THRESHOLD_=131072 MALLOC_TRIM_THRESHOLD_=131072 \
    # A mount that hangs holds four threads, which is all that Node has by default.
    UV_THREADPOOL_SIZE=16 \
    ETCD_OPS_HTTP_PORT=9100 ETCD_OPS_STATE_DIR=/state ETCD_OPS_SPOOL_DIR=/spool
# `recover --ssh` runs the client of OpenSSH. The image has no keys, and no service starts it.
# The set-up of Compose makes its keys with age and OpenSSL. The entry point makes tini process 1.
RUN apt-get update && apt-get install --yes --no-install-recommends openssh-client age openssl tini && rm -rf /var/lib/apt/lists/*
# New volumes take the owner of the directory that they are mounted on.
RUN groupadd --gid 1000 node && useradd --uid 1000 --gid node --create-home node \
 && mkdir -p /state /spool /backups /restored /data /keys /nats /users \
 && cd /users && mkdir scheduler watcher uploader garbage-collector gateway maintainer restorer restorer-ops operator operator-ops observer observer-ops reader-ops mirror gateway-writer \
 && chown -R node:node /state /spool /backups /restored /data /keys /nats /users
COPY --from=program /usr/local/bin/node /usr/local/bin/node
COPY --from=nats /usr/local/bin/nats-server /usr/local/bin/nats-server
# Outside of PATH, because a restorer that finds an etcd starts it in each proof, for which its memory limit may be too low.
COPY --from=etcd /usr/local/bin/etcd /usr/local/bin/etcdctl /opt/etcd/
COPY --from=program /program /app/program
COPY --chmod=0755 deploy/etcd-ops.sh /usr/local/bin/etcd-ops
COPY --chmod=0755 deploy/ready.sh /usr/local/bin/etcd-ops-ready
COPY --chmod=0755 deploy/compose/image deploy/compose/console.yaml /app/compose/
USER node
WORKDIR /state
EXPOSE 9100
# Failures count after the start period only: a busy machine may need minutes for the first start.
HEALTHCHECK --interval=3s --timeout=3s --retries=10 --start-period=5m \
  CMD ["etcd-ops-ready"]
ENTRYPOINT ["etcd-ops"]
CMD ["help"]
