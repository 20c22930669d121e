import fc from 'fast-check';
import { expect, test } from 'vitest';
import { TaskOutcome } from '../../../tasks/task-handler.ts';
import { lastDoneSchema } from '../last-done.ts';
import { readFailure, readSuccess, readSummary } from './read-summary.ts';
import { defineSummary } from './task-summary.ts';

const FULL = defineSummary('full', {
  key: 'prod/full',
  revision: 7,
  interim: true,
  lostKeys: { before: 6, now: 0 },
  edge: { verdict: 'failed', rows: 3 },
  origins: [{ timeline: 1, revision: 4, startsAt: 5 }],
});

test('any value in a known or an unknown field leaves the other fields readable, and stays in the record', () => {
  const names = fc.constantFrom(...Object.keys(FULL), 'ofLaterVersion');
  fc.assert(
    fc.property(names, fc.jsonValue(), (name, value) => {
      const text = JSON.stringify({ ...FULL, [name]: value });
      const done = { version: 1, taskId: 't', finishedAt: '2026-11-20T06:00:00Z', ok: true };
      const { summary } = lastDoneSchema.parse({ ...done, summary: JSON.parse(text) as unknown });
      expect({ ...readSummary('full', summary), [name]: null }).toEqual({ ...FULL, [name]: null });
      expect(JSON.stringify(summary)).toBe(text);
    }),
  );
});

test('invalid list entries are dropped, and the valid ones keep their order', () => {
  const start = fc.record({ cause: fc.string(), revision: fc.nat() });
  const invalid = fc.constantFrom(null, 'gap', [], { revision: 1 }, { cause: 7 });
  const entry = fc.oneof(
    start.map((one) => ({ given: one, read: [one] })),
    start.map((one) => ({ given: { ...one, after: 'x' }, read: [one] })),
    invalid.map((given) => ({ given, read: [] })),
  );
  fc.assert(
    fc.property(fc.array(entry), (entries) => {
      const { starts } = readSummary('delta', { starts: entries.map(({ given }) => given) });
      expect(starts).toEqual(entries.flatMap(({ read }) => read));
    }),
  );
});

test.for([
  [{ revision: '7', bytes: -1, keys: 2 }, { keys: 2 }],
  [{ edge: { verdict: 'failed', rows: null } }, { edge: { verdict: 'failed' } }],
  [{ lostKeys: { before: 6, now: 'none' }, keys: 2 }, { keys: 2 }],
  [undefined, {}],
])('the summary %j is read as %j', ([summary, read]) => {
  expect(readSummary('full', summary)).toStrictEqual(read);
});

test('a failed task, or a task of an unknown kind, has no fields of a success', () => {
  expect(readSuccess('full', { kind: 'full', ok: true, summary: FULL })).toEqual(FULL);
  expect(readSuccess('full', { kind: 'full', ok: false, summary: FULL })).toEqual({});
  expect(readSuccess('full', { kind: 'later', ok: true, summary: FULL })).toEqual({});
});

test('a failure needs a code and a message, but survives an invalid fact', () => {
  const failure = { code: 'STORE_FAILED', message: 'no space', facts: { store: 's3' } };
  expect(readFailure({ failure: { ...failure, facts: { store: 's3', isLater: true } } })).toEqual(failure);
  expect(readFailure({ failure: { code: 'STORE_FAILED' } })).toBeUndefined();
});

test('a field that is not in the schema does not compile, even in a conditional spread', () => {
  const misspelt = { held: 1, ...(FULL.interim && { isRetentionHold: true }) };
  const nested = { marked: { count: 1, ...(FULL.interim && { byKinds: {} }) } };
  // @ts-expect-error -- The schema has no such field.
  expect(readSummary('gc', TaskOutcome.of('gc', misspelt).summary)).toEqual({ held: 1 });
  // @ts-expect-error -- The schema has no such nested field.
  expect(readSummary('gc', defineSummary('gc', nested))).toEqual({ marked: { count: 1 } });
});
