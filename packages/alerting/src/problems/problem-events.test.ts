import type { LoggedAlert } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import type { ActiveAlert } from './alert-tracker.ts';
import { resolvedEvent, toLoggedAlert } from './problem-events.ts';

const ALERT = {
  key: 'prod/deletion',
  cluster: 'prod',
  severity: 'critical' as const,
  message: 'A deletion may be an accident: 25 keys below /app/.',
  command: [],
  manual: '',
  beganAt: '2026-11-20T06:00:00.000Z',
  sentTo: [],
  extent: [],
};

test.each(['en', 'zh'] as const)(
  'the end of a deletion alarm refers to the comparison of the values (%s)',
  (language) => {
    const textOf = (id: LoggedAlert['id']): string | undefined =>
      resolvedEvent([{ ...ALERT, id }], 'failure', { language }).text;
    expect(textOf('deletion')).toContain('`etcd-ops deleted`');
    expect(textOf('keys-lost')).not.toContain('`etcd-ops deleted`');
  },
);

const VOTERS = { voters: 3, answering: 0, members: [] };
const RECOVERY = { action: 'cluster', targetFlags: [], hostFlags: [], step: 'swap', stopped: 'etcd' };

test.for([
  ['no-quorum', VOTERS, false],
  ['no-quorum', { ...VOTERS, recovery: RECOVERY }, true],
  ['quorum-unknown', { ...VOTERS, alerted: { isOfRecovery: false } }, false],
  ['quorum-unknown', { ...VOTERS, alerted: { isOfRecovery: true } }, true],
  ['recovery-unfinished', RECOVERY, undefined],
] as const)('the log says whether a recovery has caused an outage: %s with %j', ([id, facts, isOfRecovery]) => {
  const problem = { id, facts, severity: 'critical' };
  const active = { key: id, cluster: 'prod', problem, scope: { severity: 'critical', extent: [] }, firstMs: 0 };
  expect(toLoggedAlert(active as unknown as ActiveAlert, { language: 'en' }).isOfRecovery).toBe(isOfRecovery);
});
