import { undeleteAnswerSchema, type Bus } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { answerParts } from './answer-undo.ts';
import { audited } from './audited-change.ts';
import { packParts, unpackParts } from './packed-parts.ts';
import { pagesOf } from './read-parts.ts';

const PLANNED = { revision: 5, timeline: 1, returns: [], present: 0, leftOut: [] };

test('the audit trail names the user who had keys written back, and all options', async () => {
  const lines: { summary: object }[] = [];
  const publish = async (_subject: string, line: string): Promise<void> => void lines.push(JSON.parse(line) as never);
  const ops = { js: { publish }, requestTimeoutMs: 1 } as unknown as Bus;
  const message = { cluster: 'prod', prefix: 'a', overwrite: true, user: 'ada', write: 'confirmation' };
  const write = async () => ({ ...PLANNED, written: 2 });
  await audited(ops, { kind: 'undelete', message, planned: PLANNED, keys: 2, write, missing: () => [] });
  expect(lines).toMatchObject([
    { kind: 'undelete', ok: true, summary: { prefix: 'a', overwrite: true, revision: 5, written: 2, user: 'ada' } },
  ]);
  expect(lines[0]!.summary).not.toHaveProperty('write');
});

test('a long plan waits for its client in little memory, and loses no key', () => {
  const returns = Array.from({ length: 20_000 }, (_, index) => ({ key: `/键\n/${index}`, action: 'create' as const }));
  const moment = { cluster: '', timeline: 1, revision: 5, compactRevision: 1, warnings: [] };
  const packed = packParts(answerParts('prod', { moment, confirmation: 'ab', result: { ...PLANNED, returns } }));
  expect(Buffer.concat(packed).length).toBeLessThan(10 * returns.length);
  const entries = [...unpackParts(packed)].flatMap((part) => ('entry' in part ? part.entry : []));
  expect(JSON.stringify(entries)).toBe(JSON.stringify(returns));
});

test('a key that another writer has overwritten after the undelete gives a valid answer', async () => {
  const moment = { cluster: '', timeline: 1, revision: 5, compactRevision: 1, warnings: [] };
  const result = { ...PLANNED, written: 2, verified: 0, changedMeanwhile: ['a'], changedAgain: [{ key: 'b' }] };
  const parts = answerParts('prod', { moment, confirmation: 'ab'.repeat(32), result });
  const { value: page } = await pagesOf(ReadableStream.from(unpackParts(packParts(parts))), 100_000).next();
  expect(undeleteAnswerSchema.parse({ read: 'undelete', ...page })).toMatchObject({
    moment: { cluster: 'prod' },
    changedMeanwhile: [{ key: 'a' }],
    changedAgain: [{ key: 'b' }],
  });
});
