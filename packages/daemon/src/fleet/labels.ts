import type { ClusterSpec } from '@etcd-ops/bus';
import { UsageError } from '@etcd-ops/texts';

/**
 * Parses the values of `--label`.
 * @throws UsageError for text that is not `key=value`.
 */
export function labelsOf(written: readonly string[] = []): Record<string, string> {
  return Object.fromEntries(
    written.map((label): [string, string] => {
      const equals = label.indexOf('=');
      if (equals > 0) return [label.slice(0, equals), label.slice(equals + 1)];
      throw new UsageError([
        {
          message: { en: `--label ${label} is not key=value`, zh: `--label ${label} 不是 key=value 的形式` },
          remedy: { en: 'Write the label as key=value, for example env=production.', zh: '请写成 env=production。' },
        },
      ]);
    }),
  );
}

export function hasLabels(spec: ClusterSpec | undefined, labels: Record<string, string>): boolean {
  return Object.entries(labels).every(([key, value]) => spec?.labels?.[key] === value);
}
