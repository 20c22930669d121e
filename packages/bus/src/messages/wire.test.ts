import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { attemptSchema } from './tasks/attempt.ts';
import { clusterSpecSchema } from './cluster-spec.ts';
import { consoleActionSchema } from './console-action.ts';
import { consoleUserSchema } from './console-user.ts';
import { deadLetterSchema } from './tasks/dead-letter.ts';
import { diffAnswerSchema, diffRequestSchema } from './api/diff-api.ts';
import { endedSessionSchema } from './ended-session.ts';
import { fleetAnswerSchema, fleetRequestSchema } from './api/fleet-api.ts';
import { getAnswerSchema, getRequestSchema } from './api/get-api.ts';
import { historyAnswerSchema, historyRequestSchema } from './api/history-api.ts';
import { instanceSchema } from './instance.ts';
import { cancelRequestSchema, jobAnswerSchema, jobRequestSchema } from './api/job-api.ts';
import { jobSchema } from './tasks/job.ts';
import { lastDoneSchema } from './tasks/last-done.ts';
import { listAnswerSchema, listRequestSchema } from './api/list-api.ts';
import { liveRequestSchema } from './api/live-api.ts';
import { mirrorReportSchema } from './mirror-report.ts';
import { notificationSchema } from './notification.ts';
import { ownerSchema } from './owner.ts';
import { pinAnswerSchema, pinRequestSchema } from './api/pin-api.ts';
import { planAnswerSchema, planRequestSchema } from './api/plan-api.ts';
import { positionSchema } from './position.ts';
import { progressSchema } from './tasks/progress.ts';
import { restoreAnswerSchema, restoreRequestSchema } from './api/restore-api.ts';
import { rollbackAnswerSchema, rollbackRequestSchema } from './api/rollback-api.ts';
import { settingsAnswerSchema, settingsRequestSchema } from './api/settings-api.ts';
import { snapshotAnswerSchema, snapshotRequestSchema } from './api/snapshot-api.ts';
import { statusAnswerSchema, statusRequestSchema } from './api/status-api.ts';
import { taskResultSchema } from './tasks/task-result.ts';
import { taskSchema } from './tasks/task.ts';
import { undeleteAnswerSchema, undeleteRequestSchema } from './api/undelete-api.ts';
import { deletedAnswerSchema, deletedRequestSchema } from './api/deleted-api.ts';
import { deletionWatchSchema } from './deletion-alarm.ts';
import { usageAnswerSchema, usageRequestSchema } from './api/usage-api.ts';
import { verifyAnswerSchema, verifyRequestSchema } from './api/verify-api.ts';
import { viewAnswerSchema, viewRequestSchema } from './api/view-api.ts';

/**
 * The current encoding of all messages. Changing a schema makes this test fail, so check whether services of the previous version can still
 * read the new messages, and vice versa. For a new optional field or a changed description they can, so update the hash. For any other
 * change, increment the message's `version`, keep reading the old version, and document it in docs/internals/MESSAGES.md.
 */
const WIRE: Record<string, { schema: z.ZodType; hash: string }> = {
  attempt: { schema: attemptSchema, hash: '894fad1ec3d54c05' },
  'cancel-request': { schema: cancelRequestSchema, hash: '6a7c60d75c9d3695' },
  'cluster-spec': { schema: clusterSpecSchema, hash: 'c1a92e452394bd6c' },
  'console-action': { schema: consoleActionSchema, hash: '7e8616c19ec7b00c' },
  'console-user': { schema: consoleUserSchema, hash: 'f6583f5c320c097c' },
  'dead-letter': { schema: deadLetterSchema, hash: 'f007a9057e9c003a' },
  'deleted-answer': { schema: deletedAnswerSchema, hash: '618381e144c3d1ed' },
  'deleted-request': { schema: deletedRequestSchema, hash: 'ea8d98c333bfff0e' },
  'deletion-watch': { schema: deletionWatchSchema, hash: '5b7ac0720319f7f5' },
  'diff-answer': { schema: diffAnswerSchema, hash: '09f1a79585915a74' },
  'diff-request': { schema: diffRequestSchema, hash: 'c6094bf1206ae68b' },
  'ended-session': { schema: endedSessionSchema, hash: '1894f2ead0066080' },
  'fleet-answer': { schema: fleetAnswerSchema, hash: '0b0a0bccccf29384' },
  'fleet-request': { schema: fleetRequestSchema, hash: '143bfffc43ef6a4e' },
  'get-answer': { schema: getAnswerSchema, hash: '0a7640eef3f3592b' },
  'get-request': { schema: getRequestSchema, hash: '32f42e2ff1672f94' },
  'history-answer': { schema: historyAnswerSchema, hash: 'e65bb94c9931b2d1' },
  'history-request': { schema: historyRequestSchema, hash: 'dd7f624b4d7f1504' },
  instance: { schema: instanceSchema, hash: '5d3758a4553fd169' },
  job: { schema: jobSchema, hash: 'bcc06e6784d463c6' },
  'job-answer': { schema: jobAnswerSchema, hash: '988585602cbecccf' },
  'job-request': { schema: jobRequestSchema, hash: 'b2e69ccebfe17573' },
  'last-done': { schema: lastDoneSchema, hash: '28df45ab1a305d5b' },
  'list-answer': { schema: listAnswerSchema, hash: 'feb64f2f22d55623' },
  'list-request': { schema: listRequestSchema, hash: 'ad17a222ba96a20b' },
  'live-request': { schema: liveRequestSchema, hash: '019609d317372d9f' },
  'mirror-report': { schema: mirrorReportSchema, hash: '7cdb4529b8599c3a' },
  notification: { schema: notificationSchema, hash: 'ad20d8d18a1b282c' },
  owner: { schema: ownerSchema, hash: '0c4f9c8d3c570616' },
  'pin-answer': { schema: pinAnswerSchema, hash: 'b4e02ed9fcb1f83d' },
  'pin-request': { schema: pinRequestSchema, hash: '3c5bceec5c5d3952' },
  'plan-answer': { schema: planAnswerSchema, hash: '162f943dd8dc1e01' },
  'plan-request': { schema: planRequestSchema, hash: '36b5bcd56975b0b4' },
  position: { schema: positionSchema, hash: '563b2ca8399fbaf2' },
  progress: { schema: progressSchema, hash: 'c925789461a8af3b' },
  'restore-answer': { schema: restoreAnswerSchema, hash: 'c999076bf0283910' },
  'restore-request': { schema: restoreRequestSchema, hash: '36b5bcd56975b0b4' },
  'rollback-answer': { schema: rollbackAnswerSchema, hash: '05fed0fa5d80fac7' },
  'rollback-request': { schema: rollbackRequestSchema, hash: '9bddb742a92a520a' },
  'settings-answer': { schema: settingsAnswerSchema, hash: '3999f553e5119f85' },
  'settings-request': { schema: settingsRequestSchema, hash: 'ad17a222ba96a20b' },
  'snapshot-answer': { schema: snapshotAnswerSchema, hash: '87d23fd2dad9d89b' },
  'snapshot-request': { schema: snapshotRequestSchema, hash: '23ec3d6a9c495f6d' },
  'status-answer': { schema: statusAnswerSchema, hash: '9bcc306bdcec5e64' },
  'status-request': { schema: statusRequestSchema, hash: 'f50b9acd7a8d14bb' },
  task: { schema: taskSchema, hash: '5c44cea3bffc2eb7' },
  'task-result': { schema: taskResultSchema, hash: '1f0d2b0bea4afc82' },
  'undelete-answer': { schema: undeleteAnswerSchema, hash: 'a90d77b425fcec7d' },
  'undelete-request': { schema: undeleteRequestSchema, hash: '623a190ac88b5f77' },
  'usage-answer': { schema: usageAnswerSchema, hash: 'a004adef62056256' },
  'usage-request': { schema: usageRequestSchema, hash: '3651177e868679a3' },
  'verify-answer': { schema: verifyAnswerSchema, hash: '9bd1771c372cd57a' },
  'verify-request': { schema: verifyRequestSchema, hash: '734e9922bc4d94ab' },
  'view-answer': { schema: viewAnswerSchema, hash: '2f0de854c71f63cf' },
  'view-request': { schema: viewRequestSchema, hash: 'afeeb52a16326ca1' },
};

test.each(Object.keys(WIRE))('the encoding of %s is unchanged', (name) => {
  const { schema, hash } = WIRE[name]!;
  expect(hashOf(schema)).toBe(hash);
});

function hashOf(schema: z.ZodType): string {
  const json = JSON.stringify(sorted(z.toJSONSchema(schema, { io: 'input' })));
  return createHash('sha256').update(json).digest('hex').slice(0, 16);
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, inner]) => [key, sorted(inner)]),
  );
}

const TASK = { version: 1, id: 't', kind: 'gc', cluster: 'c', createdAt: '2026-11-20T06:00:00Z', cause: 'full' };
const SPEC = {
  version: 1,
  name: 'c',
  endpoints: ['https://10.0.0.1:2379'],
  store: { provider: 'Local', bucket: '/b' },
};

describe('schemas', () => {
  test('messages ignore unknown fields', () => {
    expect(taskSchema.parse({ ...TASK, colour: 'blue' })).toEqual({ ...TASK, pool: 'any' });
  });

  test('another version is refused', () => {
    expect(taskSchema.safeParse({ ...TASK, version: 2 }).success).toBe(false);
  });

  test('configuration and requests refuse unknown fields', () => {
    expect(clusterSpecSchema.safeParse({ ...SPEC, colour: 'blue' }).success).toBe(false);
    expect(clusterSpecSchema.safeParse({ ...SPEC, snapshots: { shedule: '* * * * *' } }).success).toBe(false);
    expect(restoreRequestSchema.safeParse({ cluster: 'c', revison: 5 }).success).toBe(false);
  });

  test('a spec gets its default values', () => {
    expect(clusterSpecSchema.parse(SPEC)).toMatchObject({
      snapshots: {
        schedule: '*/20 * * * *',
        codec: 'none',
        deltaPeriodMs: 10_000,
        deltaBytesMax: 10_485_760,
      },
      retention: { maxBackups: 240, gcPeriodMs: 60_000, graceMs: 900_000 },
    });
  });

  test('the policy KeepRules requires a rule', () => {
    const withRetention = (retention: object): boolean => clusterSpecSchema.safeParse({ ...SPEC, retention }).success;
    expect(withRetention({ policy: 'KeepRules' })).toBe(false);
    expect(withRetention({ policy: 'KeepRules', keepDaily: 0 })).toBe(false);
    expect(withRetention({ policy: 'KeepRules', keepDaily: 7, pointInTimeWindowMs: 86_400_000 })).toBe(true);
    expect(withRetention({ keepDayly: 7 })).toBe(false);
  });

  test('an endpoint must not contain credentials', () => {
    for (const endpoint of ['http://root:secret@10.0.0.1:2379', 'ftp://a:1', 'a b']) {
      expect(clusterSpecSchema.safeParse({ ...SPEC, endpoints: [endpoint] }).success).toBe(false);
    }
  });
});
