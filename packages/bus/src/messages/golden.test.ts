import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { z } from 'zod';
import { attemptSchema } from './tasks/attempt.ts';
import { cancellationSchema } from './tasks/cancellation.ts';
import { clusterSpecSchema } from './cluster-spec.ts';
import { consoleActionSchema } from './console-action.ts';
import { consoleUserSchema } from './console-user.ts';
import { deadLetterSchema } from './tasks/dead-letter.ts';
import { deletedAnswerSchema } from './api/deleted-api.ts';
import { diffAnswerSchema } from './api/diff-api.ts';
import { endedSessionSchema } from './ended-session.ts';
import { fleetAnswerSchema } from './api/fleet-api.ts';
import { getAnswerSchema } from './api/get-api.ts';
import { historyAnswerSchema } from './api/history-api.ts';
import { jobAnswerSchema } from './api/job-api.ts';
import { instanceSchema } from './instance.ts';
import { jobSchema } from './tasks/job.ts';
import { lastDoneSchema } from './tasks/last-done.ts';
import { listAnswerSchema } from './api/list-api.ts';
import { MESSAGES } from './message-list.ts';
import { mirrorReportSchema } from './mirror-report.ts';
import { notificationSchema } from './notification.ts';
import { ownerSchema } from './owner.ts';
import { pinAnswerSchema } from './api/pin-api.ts';
import { planAnswerSchema } from './api/plan-api.ts';
import { positionSchema } from './position.ts';
import { progressSchema } from './tasks/progress.ts';
import { readTolerantly, withUnknown } from './read-tolerantly.ts';
import { restoreAnswerSchema } from './api/restore-api.ts';
import { rollbackAnswerSchema } from './api/rollback-api.ts';
import { settingsAnswerSchema } from './api/settings-api.ts';
import { snapshotAnswerSchema } from './api/snapshot-api.ts';
import { statusAnswerSchema } from './api/status-api.ts';
import { taskResultSchema } from './tasks/task-result.ts';
import { taskSchema, taskVersionMax } from './tasks/task.ts';
import { undeleteAnswerSchema } from './api/undelete-api.ts';
import { usageAnswerSchema } from './api/usage-api.ts';
import { verifyAnswerSchema } from './api/verify-api.ts';
import { viewAnswerSchema } from './api/view-api.ts';

type Golden = Record<string, Record<string, unknown>>;

const golden = (name: string): Golden =>
  JSON.parse(readFileSync(join(import.meta.dirname, 'golden', name), 'utf8')) as Golden;
/** Messages as this version writes them, with every field. A release that cannot read them breaks the upgrade from this one. */
const V1 = golden('messages-v1.json');
/** The same messages as a later version of the same major may write them: with an additional field in every object. */
const AHEAD = golden('messages-ahead.json');

const SCHEMAS: Record<string, z.ZodType> = {
  attempt: attemptSchema,
  cancellation: cancellationSchema,
  'cluster-spec': clusterSpecSchema,
  'console-action': consoleActionSchema,
  'console-user': consoleUserSchema,
  'dead-letter': deadLetterSchema,
  'deleted-answer': deletedAnswerSchema,
  'diff-answer': diffAnswerSchema,
  'ended-session': endedSessionSchema,
  'fleet-answer': fleetAnswerSchema,
  'get-answer': getAnswerSchema,
  'history-answer': historyAnswerSchema,
  instance: instanceSchema,
  job: jobSchema,
  'job-answer': jobAnswerSchema,
  'last-done': lastDoneSchema,
  'list-answer': listAnswerSchema,
  'mirror-report': mirrorReportSchema,
  notification: notificationSchema,
  owner: ownerSchema,
  'pin-answer': pinAnswerSchema,
  'plan-answer': planAnswerSchema,
  position: positionSchema,
  progress: progressSchema,
  'restore-answer': restoreAnswerSchema,
  'rollback-answer': rollbackAnswerSchema,
  'settings-answer': settingsAnswerSchema,
  'snapshot-answer': snapshotAnswerSchema,
  'status-answer': statusAnswerSchema,
  'task-result': taskResultSchema,
  'undelete-answer': undeleteAnswerSchema,
  'usage-answer': usageAnswerSchema,
  'verify-answer': verifyAnswerSchema,
  'view-answer': viewAnswerSchema,
};
for (const { shape } of taskSchema.options) SCHEMAS[`task-${shape.kind.value}`] = taskSchema;
const names = Object.keys(SCHEMAS);

test('every message and document except user requests has its sample files', () => {
  const asked = MESSAGES.filter(({ title }) => title.endsWith(', request')).length;
  expect(names).toHaveLength(MESSAGES.length - asked);
  expect(Object.keys(V1).toSorted()).toEqual(names.toSorted());
  expect(Object.keys(AHEAD).toSorted()).toEqual(names.toSorted());
});

describe.each(names)('%s', (name) => {
  const schema = SCHEMAS[name]!;

  test('is readable in version 1', () => {
    expect(readTolerantly(schema, V1[name], name)).toEqual({ value: V1[name], unknown: [] });
  });

  test('is readable with fields of a later version, and the input is not changed', () => {
    const ahead = structuredClone(AHEAD[name]);
    expect(readTolerantly(schema, ahead, name).value).toEqual(V1[name]);
    expect(ahead).toEqual(AHEAD[name]);
  });
});

const versioned = names.filter((name) => V1[name]?.['version'] !== undefined);

test.each(versioned)('%s is refused in a later version with a clear message', (name) => {
  const later = { ...V1[name], version: 2 };
  expect(() => readTolerantly(SCHEMAS[name]!, later, 'The thing')).toThrow(
    'The thing has version 2, and this etcd-ops reads version 1',
  );
});

test('a restore that a version 1 worker would do differently has version 2, and is left to newer workers', () => {
  const restore = {
    ...V1['task-restore'],
    version: 2,
    to: { kind: 'before-delete-prefix', prefix: '/p/', timeline: 1 },
    destination: 'far',
    leases: 'keep',
    bumpRevision: 1000,
    markCompacted: true,
    safeBump: false,
    clearAlarms: true,
  };
  const versionMax = taskVersionMax('restore');
  expect(readTolerantly(taskSchema, restore, 'The task', { versionMax })).toEqual({ value: restore, unknown: [] });
  expect(() => readTolerantly(taskSchema, restore, 'The task')).toThrow('The task has version 2');
  expect(() => readTolerantly(taskSchema, { ...restore, version: versionMax + 1 }, 'The task', { versionMax })).toThrow(
    `The task has version ${versionMax + 1}, and this etcd-ops reads version ${versionMax}`,
  );
});

describe('changing a spec', () => {
  const read = readTolerantly(clusterSpecSchema, AHEAD['cluster-spec'], 'spec');

  test('keeps fields that a later version has added', () => {
    expect(read.unknown.length).toBeGreaterThan(10);
    expect(withUnknown(read.value, read)).toEqual(AHEAD['cluster-spec']);
    const edited = withUnknown({ ...read.value, timezone: 'Europe/Berlin' }, read);
    expect(edited).toEqual({ ...AHEAD['cluster-spec'], timezone: 'Europe/Berlin' });
  });

  test('does not restore removed entries, nor move their fields to another list entry', () => {
    const { encryption: _gone, ...rest } = read.value;
    const [far] = read.value.destinations!;
    const edited = withUnknown({ ...rest, destinations: [{ ...far!, name: 'near' }] }, read);
    expect(edited).not.toHaveProperty('encryption');
    expect((edited as typeof rest).destinations).toEqual([{ ...far, name: 'near' }]);
  });

  test('refuses a mistyped field', () => {
    expect(clusterSpecSchema.safeParse(AHEAD['cluster-spec']).success).toBe(false);
  });
});
