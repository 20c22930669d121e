import { expect, test } from 'vitest';
import { readMirrorRequest, refuseAmbiguousRevisions } from './read-request.ts';

const NO_FLAGS = { repair: false, replace: false };

test.each([
  [['47'], [47]],
  [['47,48'], [47, 48]],
  [
    ['47', '48'],
    [47, 48],
  ],
  [
    ['47,', '48'],
    [47, 48],
  ],
  [['47, 48'], [47, 48]],
  [['４７，４８'], [47, 48]],
  [['47-49,52'], [47, 48, 49, 52]],
  [['184,467'], [184_467]],
  [
    ['184,467', '184,470'],
    [184_467, 184_470],
  ],
  [['184467,184470'], [184_467, 184_470]],
])('skip %j', (words, revisions) => {
  const request = readMirrorRequest(NO_FLAGS, 'skip', words);
  expect(request).toEqual({ kind: 'skip', revisions: revisions.map((revision) => ({ revision })) });
});

test('a revision can name its timeline', () => {
  expect(readMirrorRequest(NO_FLAGS, 'skip', ['47@2'])).toEqual({
    kind: 'skip',
    revisions: [{ revision: 47, timeline: 2 }],
  });
  expect(readMirrorRequest(NO_FLAGS, 'promote', ['1,047@t2'])).toMatchObject({ at: { revision: 1_047, timeline: 2 } });
});

test.each([',', '', '4x', '-1', '1.5', '49-47', '1-99999999', '99999999999999999999', '47@0'])('refuses %j', (word) => {
  expect(() => readMirrorRequest(NO_FLAGS, 'skip', [word])).toThrow('is not a revision');
});

test('a promotion takes one revision, and other actions none', () => {
  expect(() => readMirrorRequest(NO_FLAGS, 'promote', ['47,48'])).toThrow('specifies several');
  expect(readMirrorRequest(NO_FLAGS, 'promote', ['latest'])).toEqual({ kind: 'promote' });
  expect(() => readMirrorRequest(NO_FLAGS, 'pause', ['47'])).toThrow('does not accept the argument "47"');
});

test('refuses a number with commas only while its parts can be revisions to skip, too', async () => {
  await expect(refuseAmbiguousRevisions(['147,148'], async () => 140)).rejects.toThrow(
    'could mean one revision or several',
  );
  await expect(refuseAmbiguousRevisions(['147,148'], async () => 147_000)).resolves.toBeUndefined();
  await expect(refuseAmbiguousRevisions(['147,048', '47,48'], async () => 1)).resolves.toBeUndefined();
});

test('a promotion keeps the name or the time that it was given, and refuses a second moment', () => {
  const promote = (flags: object, ...words: string[]) => readMirrorRequest({ ...NO_FLAGS, ...flags }, 'promote', words);
  expect(promote({}, 'pre-upgrade')).toEqual({ kind: 'promote', pin: 'pre-upgrade' });
  expect(promote({ snapshot: 'pre-upgrade' })).toEqual({ kind: 'promote', pin: 'pre-upgrade' });
  expect(promote({ time: 5 })).toEqual({ kind: 'promote', timeMs: 5 });
  expect(() => promote({}, 'pre-upgrade', '47')).toThrow('is not a revision');
  for (const flags of [{ revision: 3 }, { time: 5 }, { snapshot: 'other' }]) {
    for (const word of ['pre-upgrade', '47']) expect(() => promote(flags, word)).toThrow('Two points in time');
  }
});
