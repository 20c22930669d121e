import { clusterSpecSchema } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { findDifferingStandbys, sharedSettings } from './shared-settings.ts';

const SPEC = { version: 1, name: 'prod', endpoints: ['a:2379'], store: { provider: 'Local', bucket: '/first' } };
const RECORD = { version: 1, kind: 'standby', host: 'cp2', member: 'b', ttlMs: 1 } as const;
const withSettings = (fields: object) => ({
  ...RECORD,
  settings: sharedSettings(clusterSpecSchema.parse({ ...SPEC, ...fields })),
});

test.for<[object, string[]]>([
  [{ retention: { maxBackups: 2 }, snapshots: { schedule: '@yearly' } }, ['retention', 'schedule']],
  [{ destinations: [{ name: 'far', store: { provider: 'Local', bucket: '/far' } }] }, ['destinations']],
  [{ endpoints: ['b:2379'], retention: { keepLast: 240, graceMs: 0 } }, []],
  [{ encryption: { recipientsFile: '/keys' } }, []],
])('a standby with %j differs in %j, unlike one of an earlier release', ([fields, settings]) => {
  const standbys = {
    active: withSettings({ retention: { policy: 'LimitBased' } }),
    waiting: [withSettings(fields), RECORD],
    dead: [],
  };
  expect(findDifferingStandbys(standbys, 'missing').flatMap((one) => one.settings)).toEqual(settings);
});

const [OURS, THEIRS] = [{ encryption: { recipients: ['age1a'] } }, { encryption: { recipients: ['age1b'] } }];

test.for<[object, object, string[]]>([
  [OURS, {}, []],
  [OURS, OURS, []],
  [OURS, THEIRS, ['encryption']],
  [OURS, { encrypt: false }, ['encryption']],
  [{}, OURS, ['encryption']],
  [{}, { encrypt: false }, []],
  [{ retention: { keepLast: 2 } }, {}, []],
  [{}, { retention: { keepLast: 2 } }, ['retention']],
])('beside a daemon that inherits %j, a standby with %j differs in %j', ([recorded, fields, settings]) => {
  const began = { cluster: 'prod', clusterId: '1', createdAt: '2026-01-01T00:00:00.000Z' };
  const record = { version: 1, kind: 'cluster', ...began, spec: { ...SPEC, ...recorded } } as const;
  const standbys = { active: withSettings({}), waiting: [withSettings(fields)], dead: [] };
  expect(findDifferingStandbys(standbys, record).flatMap((one) => one.settings)).toEqual(settings);
});

test('the digests are those that released hosts write', () => {
  const retention = { keepDaily: 7, keepLast: 2, keepWithinMs: 5 };
  expect(withSettings({ retention, encrypt: false }).settings).toMatchInlineSnapshot(`
    {
      "destinations": "4f53cda18c2baa0c",
      "encryption": "4f53cda18c2baa0c",
      "retention": "4b721068ef8799a4",
      "schedule": "85dcc38fe2509c3b",
    }
  `);
});
