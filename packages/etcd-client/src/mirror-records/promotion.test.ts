import { expect, test } from 'vitest';
import { decodeRequests, encodeRecord, type StoredRequests } from './checkpoint.ts';
import { endsOnLaterTimeline, hasReachedEnd, mustUndoPart, promotionState } from './promotion.ts';

const at = (timeline: number, revision: number) => ({
  revision,
  source: { cluster: 'prod', clusterId: 'c', timeline },
});

test('the end of a mirror is a revision of one timeline', () => {
  const requests: StoredRequests = { version: 1, promoteAt: 10, promoteTimeline: 2 };
  expect([at(1, 50), at(2, 9), at(2, 10), at(3, 5)].map((position) => hasReachedEnd(requests, position))).toEqual([
    ...[false, false, true, true],
  ]);
  expect([1, 2].map((timeline) => endsOnLaterTimeline(requests, at(timeline, 50)))).toEqual([true, false]);
  expect(promotionState(requests)).toEqual({ kind: 'revision', revision: 10, timeline: 2 });
});

test('older requests name a revision of whatever timeline the mirror follows', () => {
  const stored = Buffer.from('{"version":1,"promoteAt":10,"skips":[{"revision":7}]}');
  const requests = decodeRequests(Buffer.from('k'), stored);
  expect(encodeRecord(requests).toString()).toBe('{"version":1,"skips":[{"revision":7}],"promoteAt":10}');
  expect(hasReachedEnd(requests, at(1, 10))).toBe(true);
  expect(endsOnLaterTimeline(requests, at(1, 5))).toBe(false);
  expect(promotionState(requests)).toEqual({ kind: 'revision', revision: 10 });
});

test.each<[Partial<StoredRequests>, boolean]>([
  [{}, false],
  [{ promoteAt: 10 }, true],
  [{ promoteAt: 11 }, false],
  [{ skips: [{ revision: 11, timeline: 1 }] }, true],
  [{ skips: [{ revision: 11, timeline: 2 }, { revision: 12 }] }, false],
  [{ skips: [{ revision: 5 }, { revision: 11 }] }, false],
  [{ promoteAt: 10, skips: [{ deletionsBelow: '/', beforeMs: 1 }] }, false],
])('half a revision is undone when the requests exclude it: %j', (given, expected) => {
  const requests: StoredRequests = { version: 1, ...given };
  expect(mustUndoPart(requests, { ...at(1, 10), part: 127 })).toBe(expected);
  expect(mustUndoPart(requests, at(1, 10))).toBe(false);
});
