import { EtcdOpsError } from '@etcd-ops/core';
import type { Language } from '@etcd-ops/texts';
import { expect, test } from 'vitest';
import { EVENTS_ZH } from './log-events/events-zh.ts';
import { LOG_EVENTS } from './log-events/index-of-events.ts';
import { createLogger, type Logger, type LoggerOptions } from './logger.ts';

const FAILED_TASK = { cluster: 'prod', taskId: 'a', kind: 'full', attempt: 1, retryInMs: 50 };

function logged(log: (logger: Logger) => void, options: Partial<LoggerOptions> = {}): string {
  let text = '';
  const stream = { write: (line: string) => void (text += line) };
  log(createLogger({ level: 'info', name: 'etcd-ops', pretty: true, forPeople: 'en', stream, ...options }));
  return text.replaceAll(/^\d\d:\d\d:\d\d /gm, '');
}

function routine(logger: Logger): void {
  logger.info('service-started', { service: 'uploader' });
  logger.info('task-started', { cluster: 'prod', taskId: 'a', kind: 'full', attempt: 1 });
  logger.info('full-stored', {
    cluster: 'prod',
    key: 'k',
    revision: 4,
    compactRevision: 0,
    bytes: 37_000,
    compared: true,
  });
}

test.each<[Language, string]>([
  ['en', 'prod: Stored a full snapshot of revision 4, 37 kB.\n'],
  ['zh', 'prod: 已保存 revision 4 的全量备份，37 kB。\n'],
])('people read results in %s, without the routine', (forPeople, text) => {
  expect(logged(routine, { forPeople })).toBe(text);
});

test.each([{ level: 'debug' }, { forPeople: undefined }, { pretty: false }] as const)(
  'with %j every record is written',
  (options) => {
    expect(logged(routine, options).trim().split('\n')).toHaveLength(3);
  },
);

test('a warning keeps its facts, its error and the remedy', () => {
  const error = new EtcdOpsError('BUS_FAILED', { message: 'No answer', remedy: { en: 'Wait.', zh: '请等待。' } });
  expect(logged((logger) => logger.warn('task-failed', { ...FAILED_TASK, error }))).toBe(
    'Warning: prod: Task failed (kind full, attempt 1, retryInMs 50)\n         No answer\n         do: Wait.\n',
  );
});

test('a warning, its error and the remedy are in Chinese, with the name of the event', () => {
  const error = new EtcdOpsError('BUS_FAILED', {
    message: { en: 'No answer', zh: '没有响应' },
    remedy: { en: 'Wait.', zh: '请等待。' },
  });
  expect(logged((logger) => logger.warn('task-failed', { ...FAILED_TASK, error }), { forPeople: 'zh' })).toBe(
    '警告：prod: 任务失败 [task-failed] (kind full, attempt 1, retryInMs 50)\n         没有响应\n         处理：请等待。\n',
  );
});

test('every warning and error that a terminal can show has a Chinese message', () => {
  const { Operator: _, ...groups } = LOG_EVENTS;
  const events = Object.values(groups).flatMap((group) => Object.entries(group));
  const warnings = events.filter(([, [level]]) => level !== 'info' && level !== 'debug').map(([name]) => name);
  expect(warnings.filter((name) => EVENTS_ZH[name] === undefined)).toEqual([]);
});
