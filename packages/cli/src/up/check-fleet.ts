import { describeStoreSpec } from '@etcd-ops/core';
import { clusterFileWarnings, type Fleet, settingsFileWarnings, sharedEndpoints } from '@etcd-ops/daemon';
import { loopbackAdvice } from '@etcd-ops/health';
import { emitJson, emitText } from '../output/emit.ts';
import { type LocalizedText, ownText, renderTable } from '@etcd-ops/texts';
import { say } from '../output/say.ts';

/** Prints the result of --check for a valid file: its clusters, and warnings about settings that cannot work here or may be unintended. */
export async function reportCheck(fleet: Fleet, output: 'table' | 'json' = 'table'): Promise<void> {
  const warnings = await fleetWarnings(fleet);
  for (const warning of warnings) say(warning);
  const { clusters } = fleet;
  if (output === 'json') {
    return emitJson({
      clusters: clusters.map(({ name, endpoints }) => ({ name, endpoints })),
      warnings: warnings.map(({ en }) => en),
    });
  }
  const rows = clusters.map((spec) => [
    spec.name,
    spec.endpoints.join(','),
    describeStoreSpec(spec.store),
    spec.snapshots.schedule,
  ]);
  emitText(
    renderTable(
      [{ en: 'cluster', zh: '集群' }, 'endpoints', { en: 'store', zh: '存储' }, { en: 'full', zh: '全量备份' }].map(
        ownText,
      ),
      rows,
    ),
  );
}

/** Returns all warnings. If several clusters refer to the same file, it is reported only once for each setting. */
export async function fleetWarnings({ settings, clusters }: Fleet): Promise<LocalizedText[]> {
  const warningsPerCluster = await Promise.all(
    clusters.map(async (spec, index) => {
      // If two clusters share an endpoint, the pair is reported once. A problem with a shared file is reported for the first cluster that
      // uses it.
      const shared = sharedEndpoints(spec, clusters.slice(0, index));
      const loopback = loopbackAdvice(spec.endpoints);
      const files = await clusterFileWarnings(spec);
      return { name: spec.name, shared: loopback === undefined ? shared : [loopback, ...shared], files };
    }),
  );
  const reported = new Set<string>();
  const isFirstReport = ({ en }: LocalizedText): boolean => !reported.has(en) && reported.add(en).has(en);
  return [
    ...(await settingsFileWarnings(settings)),
    ...warningsPerCluster.flatMap(({ name, shared, files }) =>
      [...shared, ...files.filter(isFirstReport)].map(({ en, zh }) => ({ en: `${name}: ${en}`, zh: `${name}：${zh}` })),
    ),
  ];
}
