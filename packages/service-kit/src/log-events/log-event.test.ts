import { expect, test } from 'vitest';
import { createLogger } from '../logger.ts';
import { LOG_EVENTS } from './index-of-events.ts';

// The type checker runs this test: it fails if a marked line compiles, or if another line does not.
test('a call compiles only with the declared fields of its event', () => {
  const lines: string[] = [];
  const logger = createLogger({ level: 'info', name: 'test', stream: { write: (line) => void lines.push(line) } });
  const job = { cluster: 'prod', kind: 'restore', taskId: 'a' };
  const withTypo = { ...job, tik: '06:00' };
  const eitherEvent = (['cluster-added', 'ended'] as const)[lines.length]!;

  logger.info('task-left', job);
  logger.info('task-left', { ...job, tick: undefined });
  logger.info('ended');
  // @ts-expect-error -- The event does not exist.
  logger.info('task-lefd', job);
  // @ts-expect-error -- All fields are missing.
  logger.info('task-left');
  // @ts-expect-error -- `taskId` is missing.
  logger.info('task-left', { cluster: 'prod', kind: 'restore' });
  // @ts-expect-error -- `taskId` is required.
  logger.info('task-left', { ...job, taskId: undefined });
  // @ts-expect-error -- `taskId` is a string.
  logger.info('task-left', { ...job, taskId: 7 });
  // @ts-expect-error -- `taskIdd` is misspelled.
  logger.info('task-left', { ...job, taskIdd: 'a' });
  // @ts-expect-error -- An optional field is misspelled, in an object that was built elsewhere.
  logger.info('task-left', withTypo);
  // @ts-expect-error -- The event has no fields.
  logger.info('ended', { cluster: 'prod' });
  // @ts-expect-error -- One of the two events requires `cluster`.
  logger.info(eitherEvent);
  // @ts-expect-error -- `error` is missing.
  logger.child({ cluster: 'prod' }).error('failed', {});

  // Nothing is checked at run time, so that a wrong call still writes its line.
  expect(lines).toHaveLength(13);
});

test('an explanation names only fields that its event has', () => {
  const named = Object.values(LOG_EVENTS)
    .flatMap((events) => Object.entries(events))
    .flatMap(([event, [, , fields, meaning = '']]) =>
      [...meaning.matchAll(/\bfields? `(\w+)`(?: and `(\w+)`)?/g)]
        .flatMap(([, first, second]) => (second === undefined ? [first!] : [first!, second]))
        .map((field) => ({ event, field, isDeclared: field in fields })),
    );
  expect(named).toContainEqual({ event: 'yielding', field: 'lacks', isDeclared: true });
  expect(named.filter(({ isDeclared }) => !isDeclared)).toEqual([]);
});
