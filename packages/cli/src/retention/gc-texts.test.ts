import { expect, test } from 'vitest';
import { describeReason } from './gc-texts.ts';

test.for([
  ['window', 'inside of the point-in-time window', 'needed for the point-in-time recovery window'],
  ['rule', 'the newest full', 'the newest full snapshot'],
  ['rule', 'younger than 8h', 'younger than 8h'],
  ['rule', 'exponential', 'kept by the policy Exponential'],
  ['rule', 'shortens a chain that is kept', 'speeds up restores of revisions that are kept'],
  ['pinned', 'pinned at revision 7', 'pinned at revision 7'],
  ['locked', 'under legal hold; no kept full needs it', 'cannot be deleted while under legal hold'],
] as const)('the reason %s "%s" is shown in plain words, with its details', ([code, reason, shown]) => {
  expect(describeReason({ keys: [], kind: 'full', bytes: 0, code, reason }).en).toBe(shown);
});
