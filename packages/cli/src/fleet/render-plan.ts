import { describeDuration } from '@etcd-ops/core';
import type { PlanEntry } from '@etcd-ops/daemon';
import { COLON, ownText, wrap, type LocalizedText } from '@etcd-ops/texts';

const INDENT = '    ';
const ACTIONS: Record<PlanEntry['action'], LocalizedText & { mark: string }> = {
  add: { mark: '+', en: 'new', zh: '新增' },
  change: { mark: '~', en: 'changed', zh: '更改' },
  remove: { mark: '-', en: 'removed', zh: '移除' },
  keep: { mark: '=', en: 'not in the file', zh: '不在文件中' },
};
const UNITS = Object.entries({ GiB: 2 ** 30, GB: 1e9, MiB: 2 ** 20, MB: 1e6, KiB: 2 ** 10 });

/** Renders the plan of `etcd-ops apply`: for each entry a heading, the changed fields and their consequences. */
export function renderPlan(entries: readonly PlanEntry[], width = Infinity): string {
  return entries
    .flatMap((entry) => [
      `${ACTIONS[entry.action].mark} ${ownText(subjectOf(entry))}${ownText(COLON)}${ownText(ACTIONS[entry.action])}`,
      ...entry.fields.map(
        ({ path, before, after }) =>
          `${INDENT}${path.join('.')}: ${formatValue(path, before)} -> ${formatValue(path, after)}`,
      ),
      ...entry.consequences.flatMap((text) => wrap(ownText(text), width - INDENT.length)).map((line) => INDENT + line),
    ])
    .join('\n');
}

function subjectOf({ kind, names: [name, ...others] }: PlanEntry): LocalizedText {
  if (kind === 'cluster') return { en: `cluster ${name}`, zh: `集群 ${name}` };
  if (others.length === 0) return { en: `stream ${name}`, zh: `流 ${name}` };
  return { en: `${others.length + 1} streams`, zh: `${others.length + 1} 个流` };
}

/** Formats a value as in the configuration file, such as `10MiB`. Nothing is rounded, so different values never look equal. */
function formatValue(path: readonly string[], value: unknown): string {
  if (value === undefined) return ownText({ en: '(not set)', zh: '（未设置）' });
  if (Array.isArray(value)) return `[${value.map((one) => formatValue(path, one)).join(', ')}]`;
  if (typeof value === 'string' && /^\S+$/.test(value)) return value;
  if (typeof value !== 'number' || value <= 0) return JSON.stringify(value);
  const field = path.at(-1) ?? '';
  if (field.endsWith('Ms')) return describeDuration(value);
  // Use the largest unit that divides the value exactly.
  const unit = /bytes/i.test(field) ? UNITS.find(([, size]) => value % size === 0) : undefined;
  return unit === undefined ? String(value) : `${value / unit[1]}${unit[0]}`; // A unit is `[name, bytes]`.
}
