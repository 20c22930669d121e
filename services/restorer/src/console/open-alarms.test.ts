import type { DeletionAlarm, DeletionWatch } from '@etcd-ops/bus';
import { monotonicMs, systemClock } from '@etcd-ops/core';
import { expect, test, vi } from 'vitest';
import { OpenAlarms } from './open-alarms.ts';

const NOW = Date.parse('2026-12-20T03:12:00Z');
const MINUTE_MS = 60_000;

const alarmOf = (id: string, more: Partial<DeletionAlarm> = {}): DeletionAlarm => ({
  id,
  at: '2026-12-20T02:58:41.000Z',
  what: 'namespace',
  name: id,
  keys: 214,
  timeline: 2,
  revision: 900,
  command: ['etcd-ops', 'undelete', '--deletion', id],
  pin: `pin-${id}`,
  pinnedUntil: '2026-12-23T02:58:41.000Z',
  ...more,
});

function watchOf(...alarms: DeletionAlarm[]): DeletionWatch {
  const raised = alarms.map((alarm) => ({ alarm, raisedMs: NOW, taskId: 't', awaited: [] as string[] }));
  return { timeline: 2, alarms: raised } as DeletionWatch;
}

test('an alarm is open until its keys are back or its pin ends, also in a later timeline', async () => {
  let pins = ['pin-shop', 'pin-pay', 'pin-back', 'pin-expired'];
  const alarms = new OpenAlarms(async () => pins.map((id) => ({ id })));
  const watch = watchOf(
    alarmOf('shop', { timeline: 1 }),
    alarmOf('pay'),
    alarmOf('back', { backAt: '2026-12-20T03:00:00.000Z' }),
    alarmOf('expired', { pinnedUntil: '2026-12-20T03:00:00.000Z' }),
  );
  using monotonic = vi.spyOn(systemClock, 'monotonic');
  // The wall clock is frozen, which must not keep an outdated result in the cache.
  const openAt = async (ms: number) => {
    monotonic.mockReturnValue(ms);
    return (await alarms.of(new Map([['prod', watch]]), NOW)).get('prod');
  };
  expect(await openAt(NOW)).toMatchObject({ open: 2, newest: { id: 'pay' } });
  pins = ['pin-shop'];
  expect(await openAt(NOW + 1)).toMatchObject({ open: 2 });
  expect(await openAt(NOW + MINUTE_MS)).toMatchObject({ open: 1, newest: { id: 'shop' } });
  pins = [];
  alarms.forget('prod');
  expect(await openAt(NOW + MINUTE_MS)).toBeUndefined();
});

test('an alarm stays open while its store fails, and a sum of deletions has no id', async () => {
  const alarms = new OpenAlarms(() => Promise.reject(new Error('denied')));
  const sum = alarmOf('first', { what: 'keys', name: '/a/', isSum: true });
  const open = (await alarms.of(new Map([['prod', watchOf(sum)]]), NOW)).get('prod');
  expect(open).toMatchObject({ open: 1, newest: { name: '/a/' } });
  expect(open?.newest).not.toHaveProperty('id');
});

test.for([
  ['after', '2026-12-20T03:05:00.000Z', ['pay']],
  ['before', '2026-12-20T02:00:00.000Z', ['pay', 'shop']],
] as const)('of a watcher that started %s an undone deletion, the right alarms are open', async ([, since, open]) => {
  const alarms = new OpenAlarms(async () => [{ id: 'pin-shop' }, { id: 'pin-pay' }, { id: 'end', undone: 'shop' }]);
  const watches = new Map([['prod', watchOf(alarmOf('shop'), alarmOf('pay'))]]);
  const found = (await alarms.of(watches, NOW, new Map([['prod', since]]))).get('prod');
  expect(found).toMatchObject({ open: open.length, newest: { id: 'pay' } });
});

test('the stores of many clusters with alarms are read a few at a time, each in its turn', async () => {
  const asked: string[] = [];
  const alarms = new OpenAlarms(async (cluster) => {
    asked.push(cluster);
    return [{ id: 'pin-shop' }];
  });
  const watches = new Map(Array.from({ length: 12 }, (_, index) => [`c${index}`, watchOf(alarmOf('shop'))]));
  expect((await alarms.of(watches, NOW)).size).toBe(12);
  expect(asked).toHaveLength(8);
  const laterMs = monotonicMs() + MINUTE_MS;
  using _ = vi.spyOn(systemClock, 'monotonic').mockReturnValue(laterMs);
  await alarms.of(watches, NOW + MINUTE_MS);
  expect(new Set(asked).size).toBe(12);
});
