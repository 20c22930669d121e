import { eventually } from '@etcd-ops/test-kit';
import { expect } from 'vitest';
import { metricsPortIn } from '../fixture/metrics-port.ts';
import { scrape } from '../observe/expect-healthy.ts';
import { firingAlerts } from '../observe/firing-alerts.ts';
import { missingPrometheus } from '../observe/prometheus.ts';
import { WAIT, type InstalledChart } from './installed-chart.ts';

/**
 * The last step of a restore, a recovery or a move. It waits until the EtcdBackup `etcd` of a namespace has stored a revision and is
 * `Healthy`, and then expects that no shipped alert fires for its cluster.
 */
export async function expectHealthyBackup(chart: InstalledChart, namespace: string, revision: number): Promise<void> {
  await chart.until(
    `${namespace}/etcdbackups/etcd`,
    ({ restorable, conditions = [] }) =>
      restorable?.toRevision === revision &&
      conditions.some(({ type, status }) => type === 'Healthy' && status === 'True'),
  );
  if (missingPrometheus() !== undefined) return;
  const isOwn = (labels: string): boolean => labels.includes(`cluster="${namespace}_etcd"`);
  const urls = [...chart.services.values()].flatMap(({ address, containers }) =>
    [...containers.values()].map((container) => {
      const port = metricsPortIn(container.log());
      return `http://${address}:${port}/metrics`;
    }),
  );
  // The schedulers judge the cluster in a period of their own.
  const pages = await eventually(async () => {
    const scraped = await Promise.all(urls.map(scrape));
    const own = scraped.flat().filter(({ labels }) => isOwn(labels));
    expect(own.filter(({ name, value }) => name === 'etcdops_problem' && value > 0)).toEqual([]);
    expect(own.some(({ name, value }) => name === 'etcdops_last_revision' && value === revision)).toBe(true);
    return scraped;
  }, WAIT);
  expect((await firingAlerts(pages)).filter(isOwn)).toEqual([]);
}
