import type { JsonObject } from '@etcd-ops/kubernetes/objects';
import { expect, test } from 'vitest';
import { compareWithLive } from './compare-live.ts';
import type { SavedObject } from './decode-key.ts';
import { endingOf } from './object-endings.ts';
import { OPTIONS, ownedBy, savedKey, savedObject } from './testing/saved-objects.ts';

const SEALED = 'k8s:enc:aescbc:v1:key1:bytes';
const ENDING = { deletionTimestamp: '2026-11-20T06:00:00Z' };
const ANEW = { uid: 'new' };
const TOKEN = { type: 'kubernetes.io/service-account-token' };
const MAP = 'configmaps/shop/a';

/** The key, the old object, how the present one differs, and the outcomes without and with `overwrite`. */
const CASES: readonly [string, JsonObject, JsonObject | string, string][] = [
  [MAP, {}, { data: { a: 'b' } }, 'changed, written'],
  [MAP, {}, { metadata: ENDING }, 'terminating, written'],
  [MAP, {}, { metadata: { ...ENDING, ...ANEW } }, 'terminating, terminating'],
  ['namespaces/shop', {}, { metadata: ENDING }, 'terminating, terminating'],
  ['apiextensions.k8s.io/customresourcedefinitions/mills.a.io', {}, { metadata: ENDING }, 'terminating, terminating'],
  ['persistentvolumeclaims/shop/a', {}, { metadata: ENDING }, 'terminating, terminating'],
  ['persistentvolumes/a', {}, { spec: { size: 2 } }, 'volume, volume'],
  [MAP, {}, { metadata: ANEW }, 'present, present'],
  [MAP, {}, { metadata: ANEW, data: { a: 'b' } }, 'recreated, written'],
  [MAP, {}, { metadata: ANEW, immutable: true }, 'identity, identity'],
  ['secrets/shop/a', {}, { metadata: ANEW, immutable: true }, 'identity, identity'],
  ['secrets/shop/a', {}, { metadata: ANEW, data: { a: 'Yg==' } }, 'recreated, written'],
  ['secrets/shop/a', TOKEN, { metadata: ANEW, data: { a: 'Yg==' } }, 'identity, identity'],
  ['jobs/shop/a', {}, { metadata: ANEW, spec: { parallelism: 2 } }, 'identity, identity'],
  ['services/specs/shop/a', { spec: { clusterIP: '10.96.0.7' } }, { metadata: ANEW }, 'present, present'],
  ['a.io/mills/shop/a', { apiVersion: 'a.io/v1' }, { status: { count: 2 } }, 'present, written'],
  ['pods/shop/a', {}, { status: { phase: 'Running' } }, 'present, present'],
  [MAP, {}, { metadata: ownedBy('Secret', 'secrets/shop/a') }, 'changed, written'],
  [MAP, { metadata: ownedBy('Secret', 'secrets/shop/a') }, { metadata: {} }, 'changed, written'],
  [
    'secrets/shop/sh.helm.release.v1.web.v1',
    {},
    { metadata: { labels: { owner: 'helm', status: 'uninstalled' } } },
    'uninstalled, written',
  ],
  ['secrets/shop/sh.helm.release.v1.web.v1', {}, SEALED, 'release-unknown, written'],
];

function outcomesOf(key: string, old: JsonObject, now: JsonObject | string, createRevision = 2): string {
  const saved = savedObject(key, { kind: 'Any', ...old }) as SavedObject;
  const { value } = typeof now === 'string' ? savedKey(key, now) : savedObject(key, { kind: 'Any', ...old, ...now });
  const outcomes = [false, true].map((overwrite) => {
    const outcome = compareWithLive(
      saved,
      { value, createRevision, modRevision: 9, lease: 0n },
      { ...OPTIONS, overwrite },
    );
    return outcome === 'present' ? outcome : 'plain' in outcome ? 'written' : outcome.reason;
  });
  return outcomes.join(', ');
}

test.for(CASES)('%s was %j, and now has %j: %s', ([key, old, now, outcomes]) => {
  expect(outcomesOf(key, old, now)).toBe(outcomes);
});

test('an encrypted object is overwritten only if its key has existed since the moment', () => {
  const outcomes = [7, 8].map((createRevision) => outcomesOf('secrets/shop/a', {}, SEALED, createRevision));
  expect(outcomes).toEqual(['changed, written', 'identity, identity']);
});

test('--overwrite does not end the deletion of an object that was not selected itself', () => {
  const saved = savedObject(MAP, { kind: 'Any' }) as SavedObject;
  const today = { value: savedObject(MAP, { kind: 'Any', metadata: ENDING }).value, modRevision: 9, lease: 0n };
  const compared = compareWithLive({ ...saved, role: 'implied' }, today, { ...OPTIONS, overwrite: true });
  expect(compared).toEqual({ reason: 'terminating' });
});

test('a pod that was stopped for its deletion has not finished its work', () => {
  const [saved, status] = [savedObject('pods/shop/a', { kind: 'Pod' }) as SavedObject, { phase: 'Failed' }];
  const later = [{}, ENDING].map((metadata) => savedObject('pods/shop/a', { kind: 'Pod', metadata, status }).stored!);
  expect(later.map((one) => endingOf(saved, one, undefined))).toEqual(['finished', undefined]);
});
