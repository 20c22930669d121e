import type { JudgedProblem } from '@etcd-ops/health';
import type { NotifiedEvent } from '@etcd-ops/bus';
import { ManualClock } from '@etcd-ops/core/testing';
import { createLogger } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { Announcer } from '../problems/announcer.ts';
import { NotificationLog } from '../problems/notification-log.ts';
import { EVENTS_MAX, QUEUED_EVENTS_MAX } from './channel-queue.ts';
import { DeliveryError } from './delivery-error.ts';
import { notificationsSchema } from './notification-settings.ts';
import { Sender } from './sender.ts';

const BEGIN = '2026-11-20T06:00:00.000Z';
const LIMITED = new DeliveryError('The webhook returned HTTP 429', true, 0);
const UNREACHABLE: JudgedProblem = { id: 'etcd-unreachable', facts: {}, severity: 'warning' };

/** A sender with the default settings. Its webhook throws `webhook.error`, and its command takes everything. */
function startSender() {
  const { signal } = new AbortController();
  const clock = new ManualClock(Date.parse(BEGIN));
  const webhook: { error?: Error } = {};
  const calls = { webhook: [] as string[][], command: [] as string[][] };
  const log: string[] = [];
  const logger = createLogger({ level: 'error', name: 'test', stream: { write: (line) => void log.push(line) } });
  const sender = new Sender(
    { settings: notificationsSchema.parse({ command: ['unused'] }), clock, logger },
    Object.entries(calls).map(([name, own]) => ({
      name,
      send: ({ happenings }) => {
        if (name === 'webhook' && webhook.error) return Promise.reject(webhook.error);
        own.push(happenings.map(({ id, problem }) => problem?.id ?? id));
        return Promise.resolve();
      },
    })),
  );
  const announcer = new Announcer({
    notificationLog: new NotificationLog({}),
    sender,
    what: 'failure',
    wording: { language: 'en' },
    clock,
  });
  const deliver = (id: string, problem?: JudgedProblem): void => {
    const event: NotifiedEvent = { id, what: 'fork', at: BEGIN, text: id };
    void sender.deliver([event], (channel) => problem && announcer.noteEvent({ problem }, [channel]), signal);
  };
  const show = async (seconds: number, problem: JudgedProblem): Promise<void> => {
    for (let passed = 0; passed < seconds; passed += 5) {
      announcer.note({ findings: [{ problem }], wouldShow: () => true, isCurrent: false, clusters: 1 });
      await announcer.step('term', signal);
      await clock.advance(5_000);
    }
  };
  return { sender, clock, webhook, calls, log, deliver, show };
}

test('a clock that was set back delays the next call by one interval at most', async () => {
  const { clock, calls, deliver } = startSender();
  deliver('before');
  await clock.advance(1_000);
  clock.step(-3_600_000);
  deliver('after');
  await clock.advance(60_000);
  expect(calls.command.flat()).toEqual(['before', 'after']);
});

test('a rate-limited webhook delays neither events nor problems of the command, and catches up in one call', async () => {
  const { webhook, calls, deliver, show } = startSender();
  webhook.error = LIMITED;
  for (const id of ['first', 'second', 'third']) {
    deliver(id);
    await show(15, UNREACHABLE);
  }
  expect(calls.command.flat()).toEqual(['first', 'second', 'etcd-unreachable', 'third']);
  delete webhook.error;
  await show(60, UNREACHABLE);
  expect(calls.webhook).toEqual([['first'], ['second', 'third'], ['etcd-unreachable']]);
  expect(calls.command).toHaveLength(4);
});

test('a channel that takes an event late does not get its problem as well', async () => {
  const { webhook, calls, deliver, show } = startSender();
  webhook.error = LIMITED;
  deliver('event', UNREACHABLE);
  await show(100, UNREACHABLE);
  delete webhook.error;
  await show(900, UNREACHABLE);
  expect(calls).toEqual({ webhook: [['event']], command: [['event']] });
});

test('a channel is failing from its first failed call until one succeeds', async () => {
  const { sender, webhook, deliver, show } = startSender();
  webhook.error = LIMITED;
  deliver('event');
  await show(5, UNREACHABLE);
  expect(sender.deliveryFailures).toMatchObject([{ isPermanent: false }]);
  webhook.error = new DeliveryError('The webhook returned HTTP 410', false);
  await show(120, UNREACHABLE);
  expect(sender.deliveryFailures).toEqual([
    { channel: 'webhook', since: BEGIN, reason: 'The webhook returned HTTP 410', isPermanent: true },
  ]);
  delete webhook.error;
  await show(35, UNREACHABLE);
  expect(sender.deliveryFailures).toEqual([]);
});

test('a full queue drops events only for its own channel, and logs them', async () => {
  const { clock, webhook, calls, log, deliver } = startSender();
  webhook.error = LIMITED;
  for (let index = 0; index < QUEUED_EVENTS_MAX; index++) deliver(`event-${index}`);
  await clock.advance(60_000);
  deliver('too-many');
  delete webhook.error;
  await clock.advance(600_000);
  expect(calls.webhook.map(({ length }) => length)).toEqual(Array(QUEUED_EVENTS_MAX / EVENTS_MAX).fill(EVENTS_MAX));
  expect(calls.command.at(-1)).toEqual(['too-many']);
  expect(log).toEqual([expect.stringContaining('"lost":["too-many"]')]);
});
