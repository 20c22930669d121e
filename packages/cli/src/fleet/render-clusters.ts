import type { ClusterSpec } from '@etcd-ops/bus';
import { describeStoreSpec } from '@etcd-ops/core';
import { formatYaml } from '@etcd-ops/actions/yaml';
import { formatDuration, ownText, renderTable } from '@etcd-ops/texts';
import type { ListedSpec, StoredSpec } from '@etcd-ops/daemon';

/** Renders the table of `cluster list`. A cluster whose spec cannot be read shows the reason instead of its settings. */
export function renderClusters(clusters: readonly ListedSpec[]): string {
  if (clusters.length === 0) return ownText({ en: 'No cluster is managed.', zh: '尚未管理任何集群。' });
  const rows = clusters.map(({ name, revision, spec, problem }) =>
    spec === undefined
      ? [name, problem ?? '', '', '', '', '', '']
      : [
          name,
          spec.endpoints.join(','),
          describeStoreSpec(spec.store),
          spec.snapshots.schedule,
          spec.snapshots.deltaPeriodMs === 0
            ? ownText({ en: 'never', zh: '从不' })
            : formatDuration(spec.snapshots.deltaPeriodMs),
          spec.managedBy ?? 'file',
          `${formatLabels(spec)}${formatLabels(spec) === '' ? '' : '; '}revision ${revision ?? 0}`,
        ],
  );
  return renderTable(
    [
      { en: 'cluster', zh: '集群' },
      'endpoints',
      { en: 'store', zh: '存储' },
      { en: 'full', zh: '全量备份' },
      { en: 'delta', zh: '增量备份' },
      { en: 'managed by', zh: '管理方式' },
      { en: 'more', zh: '其他' },
    ].map(ownText),
    rows,
  );
}

/** Formats a cluster spec as YAML that `cluster edit --file` accepts. */
export function renderSpec({ spec, revision }: StoredSpec): string {
  const { version: _, managedBy, ...fields } = spec;
  return `# revision ${revision}, managed by ${managedBy ?? 'a file'}\n${formatYaml(fields)}`.trimEnd();
}

function formatLabels({ labels = {} }: ClusterSpec): string {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
}
