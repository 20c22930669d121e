import { PROBLEM_IDS, type HealthProblem, type ProblemId } from '../problems/problem.ts';

const failure = { of: 'copy.far', code: 'STORE_DENIED', message: 'Access is denied', facts: { key: 'prod/a' } };
const voters = { voters: 3, answering: 1, members: ['m2', 'm3'] };
const probe = {
  check: 'store.write',
  message: { en: 'The check of "write" found: access is denied.', zh: '“写入”检查发现：访问被拒绝。' },
  remedy: { en: 'Allow it.', zh: '请允许。' },
};

const FACTS: { [Id in ProblemId]: Extract<HealthProblem, { id: Id }>['facts'] } = {
  split: { sides: [['m1'], ['m2', 'm3']] },
  'no-quorum': voters,
  'etcd-unreachable': {},
  'quorum-unknown': voters,
  corrupt: { members: [] },
  'refuses-writes': {},
  'member-down': { ...voters, members: ['m3'], cutOff: [] },
  'almost-full': { bytes: 9, quotaBytes: 10 },
  'majority-elsewhere': { members: ['m2', 'm3'] },
  'member-address': { member: 'm1', peerUrl: 'http://localhost:2380', actualPeerUrls: ['https://10.0.0.1:2380'] },
  'member-returned': { members: ['m3'] },
  'member-joining': { member: 'm3', peerUrl: 'https://10.0.0.3:2380', isRunning: false, isWanted: true },
  'member-removed': { members: ['m3'] },
  'member-behind': { members: ['m3'] },
  'keys-lost': { keys: 1, keysBefore: 8, before: { revision: 90, timeline: 1 }, pin: 'p-1' },
  'cluster-replaced': { clusterId: 'cd', clusterIdBefore: 'ab' },
  deletion: { id: '41-16c7', pin: 'p-2', pinnedUntil: '2026-12-23T02:58:41.000Z' },
  'more-deletions': { count: 2 },
  'no-daemon': {},
  'nats-empty': { storeFlags: ['--bucket', '/var/backups/fleet'] },
  'service-missing': { service: 'uploader' },
  'services-unknown': { services: ['maintainer'] },
  'repository-gone': {},
  'not-captured': { failure },
  'not-stored': {},
  'backup-fails': { failure: { ...failure, of: 'full' } },
  'no-answer': {},
  'task-fails': { failure },
  'mirror-differs': { mirror: 'far', keys: 2 },
  'first-backup': {},
  'store-unreadable': { failure },
  'no-backup': {},
  damaged: { count: 1, key: 'prod/a', reason: 'torn' },
  'newest-not-restorable': { revision: 120, later: 'revisions 121 to 130 are missing' },
  'other-cluster': { stored: 'ab', live: 'cd' },
  'key-wrong': {},
  'full-old': { limitMs: 3_600_000 },
  'check-fails': probe,
  'proof-failed': {},
  'not-proven': { limitMs: 3_600_000 },
  gap: { count: 1, after: 40, before: 90 },
  'future-dates': { count: 1, key: 'prod/a' },
  'check-warns': probe,
  'near-default-quota': { percent: 92 },
  'invariant-broken': { invariant: 'history' },
  'recipients-changed': { recipients: ['age1x7k2m9q4w8e5r3t6'] },
  'backups-lost': { what: 'fulls' },
  'record-missing': {},
  'alerts-undelivered': { channel: 'webhook', reason: 'The webhook answers 410' },
  'settings-weakened': { what: 'encryption', host: 'cp2' },
  'recipients-differ': { host: 'cp2' },
  'store-is-local': { folder: '/srv/etcd-backups', mistakenFor: 's3://etcd-backups' },
  'certificate-expires': { kind: 'server', endpoint: '10.0.0.1:2379', endsAt: '2027-01-12T08:00:00.000Z' },
  'copy-late': { destination: 'far' },
  'mirror-silent': { mirror: 'far' },
  'retention-stands': { reader: 'verify (host-1/812)' },
  'nothing-proven': {},
};

/** Returns one problem of each kind. A new kind does not compile without a sample, which the reference shows as its example. */
export function sampleProblems(): HealthProblem[] {
  return PROBLEM_IDS.map((id) => ({ id, facts: FACTS[id] }) as HealthProblem);
}
