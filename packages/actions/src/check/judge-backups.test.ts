import { expect, test } from 'vitest';
import type { AgeLimits, BackupFacts, LiveHead } from '@etcd-ops/health';
import type { CheckLevel } from './check-finding.ts';
import { judgeBackups } from './judge-backups.ts';

const NOW = Date.UTC(2026, 10, 20, 12);
const HOUR = 3_600_000;
const opens = { opens: true, full: 'f', encrypted: true, recipients: ['age1abc'], hasIdentity: true };
type Facts = BackupFacts & { live: LiveHead | undefined };
const SOUND: Facts = {
  gaps: [],
  lost: [],
  future: [],
  refusedDeletions: 0,
  alarmPins: [],
  damaged: [],
  newestFull: { key: 'prod/f', revision: 100, bytes: 4, timeMs: NOW - HOUR, clusterId: 'ab' },
  end: { revision: 120, timeMs: NOW - 60_000 },
  opens,
  proven: { full: 'prod/f', to: 900, timeMs: NOW - 10 * HOUR },
  live: { headRevision: 120, clusterId: 'ab' },
};

const judge = (facts: Facts, limits: AgeLimits) => judgeBackups(facts, { nowMs: NOW, live: facts.live, limits });
const GAP = [{ after: 105, before: 110 }];

test('intact backups pass every check', () => {
  const findings = judge(SOUND, { maxAgeMs: 2 * HOUR, maxDeltaAgeMs: HOUR, maxProofAgeMs: 24 * HOUR });
  expect(findings.filter(({ level }) => level !== 'ok')).toEqual([]);
  expect(findings.map(({ id }) => id)).toEqual(
    ['full', 'end', 'whole', 'origin', 'key', 'proof'].map((name) => `backup.${name}`),
  );
});

test.for([
  ['ok', 120, 60_000],
  ['fail', 121, 60_000],
  ['fail', 120, 2 * HOUR],
] as const)('without etcd, an old delta is %s if the daemon saw revision %i %i ms ago', ([level, revision, agoMs]) => {
  const lease = { seen: [{ timeline: 1, revision, at: new Date(NOW - agoMs).toISOString() }] };
  const idle = { ...SOUND, end: { revision: 120, timeMs: NOW - 100 * HOUR } };
  const findings = judgeBackups(idle, { nowMs: NOW, lease, limits: { maxDeltaAgeMs: HOUR } });
  expect(findings.find(({ id }) => id === 'backup.end')?.level).toBe(level);
});

const LOST: NonNullable<BackupFacts['lost']>[number] = {
  what: 'keys',
  before: { timeline: 1, revision: 90, clusterId: 'ab', keys: 8, time: '2026-11-20T10:00:00Z' },
  now: { timeline: 2, revision: 2, clusterId: 'ab', keys: 1, time: '2026-11-20T11:00:00Z' },
};

type Case = [string, Partial<Facts>, AgeLimits, string, CheckLevel, RegExp];
const behind = { live: { headRevision: 150, clusterId: 'ab' } };
const quiet = { end: { revision: 120, timeMs: NOW - 100 * HOUR } };
const CASES: Case[] = [
  ['none at all', { newestFull: undefined }, {}, 'backup.full', 'fail', /holds no full snapshot/],
  ['an old full', {}, { maxAgeMs: HOUR - 1 }, 'backup.full', 'fail', /older than/],
  ['a full of exactly that age', {}, { maxAgeMs: HOUR }, 'backup.full', 'ok', /old/],
  ['no limit', {}, {}, 'backup.full', 'ok', /revision 100/],
  ['behind, but young', behind, { maxDeltaAgeMs: HOUR }, 'backup.end', 'ok', /30 revisions ahead/],
  ['behind and old', behind, { maxDeltaAgeMs: 1000 }, 'backup.end', 'fail', /older than.*30 revisions ahead/],
  ['a cluster without writes', quiet, { maxDeltaAgeMs: 1000 }, 'backup.end', 'ok', /which is etcd's current revision/],
  [
    'old, and etcd cannot be asked',
    { ...quiet, live: undefined },
    { maxDeltaAgeMs: HOUR },
    'backup.end',
    'fail',
    /older/,
  ],
  [
    'behind for an unknown time',
    { ...behind, end: { revision: 120, timeMs: 0 } },
    { maxDeltaAgeMs: HOUR },
    'backup.end',
    'fail',
    /at an unknown time/,
  ],
  ['nothing restorable', { end: undefined }, {}, 'backup.end', 'skip', /nothing can be restored/],
  ['a gap', { gaps: GAP }, {}, 'backup.whole', 'warn', /1 gap:/],
  [
    'more captured than can be restored',
    { gaps: GAP, later: 'revisions 121 to 130 are missing' },
    {},
    'backup.whole',
    'fail',
    /restored only up to revision 120, although later changes were captured: revisions 121 to 130 are missing/,
  ],
  ['damage', { damaged: [{ key: 'prod/x', reason: 'torn' }] }, {}, 'backup.whole', 'fail', /prod\/x: torn/],
  [
    'another cluster',
    { live: { headRevision: 120, clusterId: 'cd' } },
    {},
    'backup.origin',
    'fail',
    /ab, but the endpoints lead to the cluster cd/,
  ],
  ['most keys gone at once', { lost: [LOST] }, {}, 'backup.loss', 'fail', /Most keys are gone: 1 of 8 remain/],
  ['the wrong key', { opens: { ...opens, opens: false, reason: 'none fits' } }, {}, 'backup.key', 'fail', /none fits/],
  ['no key', { opens: { ...opens, opens: false, hasIdentity: false } }, {}, 'backup.key', 'skip', /age1abc/],
  ['never proven', { proven: undefined }, {}, 'backup.proof', 'warn', /no backup has passed a test restore yet/],
  [
    'never proven, and asked for',
    { proven: undefined },
    { maxProofAgeMs: HOUR },
    'backup.proof',
    'fail',
    /no backup has passed a test restore yet/,
  ],
  ['proven long ago, without a limit', { proven: { full: 'f', to: 9, timeMs: 1 } }, {}, 'backup.proof', 'ok', /ago/],
  [
    'proven too long ago',
    {},
    { maxProofAgeMs: HOUR },
    'backup.proof',
    'fail',
    /for the last 60 min.*passed up to revision 900/,
  ],
  ['a failed proof', { failedProof: { problem: 'prod/f: hash' } }, {}, 'backup.proof', 'fail', /prod\/f: hash/],
];

test.each(CASES)('%s', (_name, facts, limits, id, level, why) => {
  const found = judge({ ...SOUND, ...facts }, limits).filter((finding) => finding.id === id);
  expect(found.map((finding) => finding.level)).toEqual([level]);
  expect(found[0]?.why.en).toMatch(why);
  expect(found[0]?.remedy !== undefined).toBe(['warn', 'fail'].includes(level));
});

test('unencrypted backups have no finding about keys', () => {
  const findings = judge({ ...SOUND, opens: { ...opens, encrypted: false } }, {});
  expect(findings.some(({ id }) => id === 'backup.key')).toBe(false);
});
