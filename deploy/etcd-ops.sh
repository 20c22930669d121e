#!/bin/sh
# The flags of bin/etcd-ops for what runs for months (docs/operations/monitoring.md, Memory).
exec node --single-threaded-gc --max-semi-space-size=2 --heap-growing-percent=150 --expose-gc /app/program/lib/main.js "$@"
