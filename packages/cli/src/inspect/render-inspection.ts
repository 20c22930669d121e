import type { ErrorCode } from '@etcd-ops/core';
import { formatCount, ownText, type LocalizedText } from '@etcd-ops/texts';
import type { Inspection, RevisionRange } from './inspection.ts';
import { factLabel, factValue } from './fact-labels.ts';
import { noteRows } from '../output/own-warnings.ts';

/** The labels of the errors that prevent a check, but do not show that anything is damaged. */
const OBSTACLES: Partial<Record<ErrorCode, LocalizedText>> = {
  IDENTITY_MISSING: { en: 'locked', zh: '已加密' },
  DISK_FAILED: { en: 'unreadable', zh: '无法读取' },
};

export function inspectionDocument(path: string, { kind, facts, warnings, damages }: Inspection): unknown {
  return {
    path,
    kind,
    sound: isIntact(damages),
    ...facts,
    warnings,
    ...(damages.length === 0 ? {} : { damages: damages.map(({ code, message }) => ({ code, message })) }),
  };
}

/** Returns the rows of the table, with the most important properties first. A list or a nested object gets one row for each item. */
export function inspectionRows(path: string, { facts, warnings, damages }: Inspection): string[][] {
  return [
    [factLabel('path'), path],
    [factLabel('sound'), factValue('sound', isIntact(damages) ?? ownText({ en: 'not known', zh: '未知' }))],
    ...damages.map(({ code, message }) => [ownText(OBSTACLES[code] ?? { en: 'damage', zh: '损坏' }), message]),
    ...factRows(facts),
    ...noteRows(warnings),
  ];
}

/** Returns whether the file is intact, or null if that is unknown because it could not be read. */
function isIntact(damages: Inspection['damages']): boolean | null {
  if (damages.length === 0) return true;
  return damages.every(({ code }) => code in OBSTACLES) ? null : false;
}

function factRows(facts: Readonly<Record<string, unknown>>, labelPrefix = ''): string[][] {
  return Object.entries(facts).flatMap(([name, value]): string[][] => {
    const label = `${labelPrefix}${factLabel(name)}`;
    if (value === undefined || value === null) return [];
    if (name === 'ranges') return (value as RevisionRange[]).map((range) => [label, rangeText(range)]);
    if (Array.isArray(value)) return listRows(label, value);
    if (typeof value === 'object') return factRows({ ...value }, `${label} `);
    return [[label, factValue(name, value)]];
  });
}

function rangeText({ cluster, timeline, firstRevision, lastRevision }: RevisionRange): string {
  const [first, last] = [formatCount(firstRevision), formatCount(lastRevision)];
  return ownText({
    en: `revisions ${first} to ${last} of cluster ${cluster}, timeline ${timeline}`,
    zh: `集群 ${cluster} 时间线 ${timeline} 的 revision ${first} 至 ${last}`,
  });
}

function listRows(label: string, values: readonly unknown[]): string[][] {
  if (values.length === 0) return [];
  if (values.every((value) => typeof value !== 'object')) return [[label, values.join(', ')]];
  // Each object gets its own row, under the singular of the label.
  return values.map((value) => [
    label.replace(/s$/, ''),
    Object.values(value as object)
      .flat()
      .filter((part) => part !== '')
      .join(' '),
  ]);
}
