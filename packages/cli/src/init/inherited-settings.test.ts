import fc from 'fast-check';
import { expect, test } from 'vitest';
import { clusterFromOptions } from '../daemon/cluster-from-options.ts';
import { inheritedSettings } from './inherited-settings.ts';
import { parseSettings, type SettingTexts } from './settings-draft.ts';

const VALUES = {
  preset: ['recommended', 'none'],
  schedule: ['@hourly', '*/5 * * * *'],
  timezone: ['Asia/Shanghai'],
  enableCompression: ['true', 'false'],
  compressionPolicy: ['gzip', 'zstd'],
  compressionLevel: ['3'],
  deltaSnapshotPeriod: ['1500ms', '1m'],
  maxBackups: ['3', '7', '240'],
  keepDaily: ['30'],
  keepWithin: ['36h'],
  pointInTimeWindow: ['7d', '30d'],
  deltaRetention: ['with-base', 'newest-chain'],
  garbageCollectionPolicy: ['LimitBased', 'KeepAlways', 'Exponential'],
  extendLocks: ['true'],
  defragSchedule: ['never', '0 4 * * 0'],
  proofSchedule: ['never', '@weekly'],
  etcdKeepHistory: ['2h'],
  mergeDeltas: ['false'],
  deletionAlarm: ['false'],
  alarmIgnore: ['ci-*,/queue/*'],
  alarmPin: ['0', '10d'],
};

const specOf = async (settings: SettingTexts) => clusterFromOptions(parseSettings(settings));

test('a host that joins gets the configuration of the first one, whatever its flags were', async () => {
  const choices = Object.fromEntries(Object.entries(VALUES).map(([key, values]) => [key, fc.constantFrom(...values)]));
  const property = fc.asyncProperty(fc.record(choices, { requiredKeys: [] }), async (flags) => {
    const recorded = await specOf(new Map(Object.entries(flags).map(([key, value]) => [key, [value!]])));
    expect(await specOf(inheritedSettings(recorded))).toEqual(recorded);
  });
  await fc.assert(property, { numRuns: 25 });
});

test('the recommended settings stay one word', async () => {
  const settings = inheritedSettings(await specOf(new Map([['preset', ['recommended']]])));
  expect([...settings.keys()]).toEqual(['preset', 'timezone']);
});
