import { choice, text } from './flag.ts';

/** The address on which a daemon or mirror serves its health and metrics. */
export const httpFlags = {
  http: text({
    section: 'daemon',
    form: 'ascii',
    value: 'host:port',
    default: '127.0.0.1:0',
    en: 'address for /livez, /readyz and /metrics',
    zh: '/livez、/readyz 和 /metrics 的监听地址',
  }),
};

/** Flags of every command that serves Prometheus metrics. */
export const metricsFlags = {
  metricsCompat: choice(['off', 'seed', 'gardener'], {
    section: 'daemon',
    defaultText: { en: 'off', zh: 'off' },
    en: 'also serve metric names of the Go etcd-ops (`seed`) or of etcd-backup-restore (`gardener`); see docs/METRICS.md',
    zh: '同时提供原工具（seed）或 gardener etcd-backup-restore 的指标名（见 docs/METRICS.md）',
  }),
};
