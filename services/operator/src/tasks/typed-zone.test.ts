import { expect, test } from 'vitest';
import type { EtcdTask } from '../resources/etcd-task.ts';
import { withTypedZone } from './typed-zone.ts';

test.each(['2026-11-20T01:00:00+05:30', '2026-11-19T19:30:00Z'])(
  'the message of a task shows %s as it was typed',
  (time) => {
    const spec = { backupName: 'prod', rollback: { to: { time } } } as EtcdTask['spec'];
    expect(withTypedZone('No state of 2026-11-19T19:30:00Z is stored.', spec)).toBe(`No state of ${time} is stored.`);
  },
);
