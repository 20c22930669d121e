import { choice } from './flag.ts';

/** Flags of every command that serves Prometheus metrics. */
export const metricsFlags = {
  metricsCompat: choice(['off', 'seed', 'gardener'], {
    section: 'daemon',
    defaultText: { en: 'off', zh: 'off' },
    en: "also serve metric names of the Go etcd-ops (seed) or gardener's etcd-backup-restore (docs/METRICS.md)",
    zh: '同时提供原工具（seed）或 gardener etcd-backup-restore 的指标名（见 docs/METRICS.md）',
  }),
};
