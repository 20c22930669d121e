import { ownText } from '@etcd-ops/texts';
import type { Inspection } from './inspection.ts';
import { factLabel, factValue } from './fact-labels.ts';
import { noteRows } from '../output/own-warnings.ts';

/** Returns the document for `-o json`. */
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
    ...damages.map(({ code, message }) => [
      code === 'IDENTITY_MISSING' ? ownText({ en: 'locked', zh: '已加密' }) : ownText({ en: 'damage', zh: '损坏' }),
      message,
    ]),
    ...factRows(facts),
    ...noteRows(warnings),
  ];
}

/** Returns whether the file is intact, or null if that is unknown because its decryption key is missing. */
function isIntact(damages: Inspection['damages']): boolean | null {
  if (damages.length === 0) return true;
  return damages.every(({ code }) => code === 'IDENTITY_MISSING') ? null : false;
}

function factRows(facts: Readonly<Record<string, unknown>>, before = ''): string[][] {
  return Object.entries(facts).flatMap(([name, value]): string[][] => {
    const label = `${before}${factLabel(name)}`;
    if (value === undefined || value === null) return [];
    if (Array.isArray(value)) return listRows(label, value);
    if (typeof value === 'object') return factRows({ ...value }, `${label} `);
    return [[label, factValue(name, value)]];
  });
}

function listRows(label: string, values: readonly unknown[]): string[][] {
  if (values.length === 0) return [];
  if (values.every((value) => typeof value !== 'object')) return [[label, values.join(', ')]];
  return values.map((value) => [
    label.replace(/s$/, ''),
    Object.values(value as object)
      .flat()
      .filter((part) => part !== '')
      .join(' '),
  ]);
}
