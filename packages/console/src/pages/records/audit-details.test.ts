import { expect, test } from 'vitest';
import { auditDetails, auditOutcome } from './audit-details.ts';

test('the fields of an undelete get labels, and its point in time is split into revision and timeline', () => {
  const about = { moment: '759@1', overwrite: 'false', result: 'done', written: 33 };
  expect(auditDetails(about, 'en')).toEqual([
    ['Revision', '759'],
    ['Timeline', '1'],
    ['Overwrite', 'no'],
    ['Keys written', '33'],
  ]);
  expect(auditDetails(about, 'zh')).toContainEqual(['覆盖', '否']);
});

test('an unknown field is shown under its own name, and the names of keys are never translated', () => {
  expect(auditDetails({ constructor: 0, puts: ['false', '', 'a\u202e'], deletes: [] }, 'en')).toEqual([
    ['constructor', '0'],
    ['Keys to write', 'false, "", a⟨U+202E⟩'],
  ]);
});

const REFUSAL = { isRefusal: true, text: '' };

test.for([
  { outcome: 'ok', about: {}, shown: 'fine Done' },
  { outcome: 'ok', about: { result: 'done' }, shown: 'fine Done' },
  { outcome: 'ok', about: { result: 'begun' }, shown: 'unknown Started' },
  { outcome: 'ok', about: { result: 'partial' }, shown: 'look Partly done' },
  { outcome: 'ok', about: { result: 'changed' }, shown: 'look Not written: the keys had changed' },
  { outcome: 'PLAN_OUTDATED', problem: REFUSAL, about: {}, shown: 'look Refused' },
  { outcome: 'PLAN_OUTDATED', problem: REFUSAL, about: { result: 'failed' }, shown: 'bad Failed' },
  { outcome: 'STORE_FAILED', about: {}, shown: 'bad Failed' },
])('the outcome $outcome with $about is shown as $shown', ({ shown, ...line }) => {
  const { level, word } = auditOutcome(line, 'en');
  expect(`${level} ${word}`).toBe(shown);
});
