import type { LoggedAlert } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { resolvedEvent } from './problem-events.ts';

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
