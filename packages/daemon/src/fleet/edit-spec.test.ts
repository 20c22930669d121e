import { clusterSpecSchema } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { localize, UsageError } from '@etcd-ops/texts';
import { editSpec } from './edit-spec.ts';

const SPEC = clusterSpecSchema.parse({
  version: 1,
  name: 'prod',
  endpoints: ['10.0.0.1:2379'],
  store: { provider: 'Local', bucket: '/backups' },
  labels: { env: 'test' },
});
const edit = (set: string[], unset: string[] = []) => editSpec(SPEC, { set, unset }, '/etc');

function problems(set: string[], unset: string[] = []): string[] {
  try {
    edit(set, unset);
  } catch (error) {
    if (error instanceof UsageError) return error.problems.map(({ message }) => localize(message, 'en'));
    throw error;
  }
  return [];
}

test('sets nested and new fields by their path, and resolves file paths from the directory', () => {
  const edited = edit([
    'snapshots.schedule=0,30 * * * *',
    'endpoints=[10.0.0.1:2379, 10.0.0.2:2379]',
    'tls.caFile=pki/ca.crt',
    'retention.keepDaily=7',
    'merging.enabled=false',
  ]);
  expect(edited).toEqual({
    ...SPEC,
    snapshots: { ...SPEC.snapshots, schedule: '0,30 * * * *' },
    endpoints: ['10.0.0.1:2379', '10.0.0.2:2379'],
    tls: { caFile: '/etc/pki/ca.crt' },
    retention: { ...SPEC.retention, keepDaily: 7 },
    merging: { ...SPEC.merging, enabled: false },
  });
});

test('uses a schedule that is not valid YAML as written', () => {
  expect(edit(['snapshots.schedule=* * * * *']).snapshots.schedule).toBe('* * * * *');
});

test('unset restores the default or removes the field, and accepts a missing one', () => {
  const changed = editSpec(
    edit(['snapshots.deltaPeriodMs=500']),
    {
      set: [],
      unset: ['snapshots.schedule', 'snapshots.deltaPeriodMs', 'labels', 'tls.caFile'],
    },
    '/etc',
  );
  // The default for a new cluster of a fleet, not that of `snapshot`.
  expect(changed.snapshots.schedule).toBe('@daily');
  expect(edit([], ['snapshots']).snapshots.schedule).toBe('@daily');
  expect(changed.snapshots.deltaPeriodMs).toBe(10_000);
  expect(changed).not.toHaveProperty('labels');
  expect(changed).not.toHaveProperty('tls');
});

test('reports all mistakes together with their paths', () => {
  expect(problems(['name=other', 'snapshots.schedule', '=x', '__proto__.polluted=1'], ['managedBy'])).toEqual([
    '--set name=other: name cannot be changed',
    '--set snapshots.schedule: this does not have the form path=value',
    '--set =x: this does not have the form path=value',
    '--set __proto__.polluted=1: this does not have the form path=value',
    '--unset managedBy: managedBy cannot be changed',
  ]);
  expect(problems(['snapshots.deltaPeriodMs=5', 'snapshots.codec=rar', 'proof.colour=blue'])).toEqual([
    expect.stringMatching(/^snapshots\.codec: /),
    expect.stringMatching(/^snapshots\.deltaPeriodMs: /),
    expect.stringMatching(/^proof: .*colour/),
  ]);
  expect(problems(['snapshots.schedule=61 * * * *', 'timezone=Mars/Olympus'])).toEqual(
    expect.arrayContaining([expect.stringMatching(/timezone/)]),
  );
});

test('only an edit of the retention rules chooses them, even with their default value', () => {
  const edits = ['retention.maxBackups=240', 'retention.graceMs=1h', 'labels.env=prod'];
  expect(edits.map((one) => edit([one]).retention.policy)).toEqual(['LimitBased', undefined, undefined]);
});
