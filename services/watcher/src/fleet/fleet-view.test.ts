import { describe, expect, it } from 'vitest';
import { FleetView } from './fleet-view.ts';

const OWN = 'watcher.own';
const OTHER = 'watcher.other';
const SILENCE_MS = 4_000;
const SILENT_MS = 22_000;

/** The snapshot of the bucket is complete at 0 ms. */
function fixture() {
  const view = new FleetView({ own: OWN, silenceMs: SILENCE_MS });
  view.begin();
  view.heartbeat(OTHER, 0);
  view.setOwner('a', { watcher: OTHER, revision: 7, lastSeenMs: 0 });
  view.settle(0);
  const isFree = (nowMs: number) => view.freeSince('a', { nowMs, silentMs: SILENT_MS }) !== undefined;
  /** Sends a heartbeat of each given watcher every second. */
  const speak = (who: readonly string[], fromMs: number, toMs: number) => {
    for (let nowMs = fromMs; nowMs <= toMs; nowMs += 1_000) {
      for (const key of who) view.heartbeat(key, nowMs);
      view.checkExpiry(nowMs, SILENT_MS);
    }
  };
  const freed: number[] = [];
  view.onFree('a', () => freed.push(1));
  return { view, isFree, speak, freed };
}

describe('FleetView', () => {
  it('treats a cluster as owned while its watcher is alive, however rarely the key is renewed', () => {
    const { view, isFree, speak, freed } = fixture();
    speak([OWN, OTHER], 0, 20_000);
    expect(isFree(20_000)).toBe(false);
    expect(view.abandoned('a')).toBeUndefined();
    expect(view.others).toBe(1);
    expect(freed).toEqual([]);
  });

  it('frees the clusters of a silent watcher, and reports the revisions', () => {
    const { view, isFree, speak, freed } = fixture();
    speak([OWN, OTHER], 0, 5_000);
    speak([OWN], 6_000, 9_000);
    expect(freed).toEqual([]);
    speak([OWN], 10_000, 10_000);
    expect(isFree(10_000)).toBe(true);
    expect(view.abandoned('a')).toMatchObject({ revision: 7 });
    expect(view.others).toBe(0);
    expect(freed).toHaveLength(1);
  });

  it('declares no watcher dead while its own telemetry does not return, nor right after that', () => {
    const { isFree, speak, freed } = fixture();
    speak([OWN, OTHER], 0, 5_000);
    speak([], 6_000, 20_000);
    // The watcher receives its own heartbeat first.
    speak([OWN], 20_000, 22_000);
    expect(isFree(22_000)).toBe(false);
    speak([OWN, OTHER], 23_000, 26_000);
    expect(isFree(26_000 - 5_000)).toBe(false);
    expect(freed).toEqual([]);
  });

  it('treats a key as expired that was not renewed within its TTL, even when its watcher is alive', () => {
    const { isFree, speak, view } = fixture();
    speak([OWN, OTHER], 0, 30_000);
    expect(isFree(SILENT_MS)).toBe(false);
    expect(isFree(SILENT_MS + 1)).toBe(true);
    // A live owner's key is not replaced: who asks has to create it.
    expect(view.abandoned('a')).toBeUndefined();
  });

  it('frees released clusters at once, and all clusters of a watcher that announces its shutdown', () => {
    const { view, isFree, freed } = fixture();
    view.deleted('a', 1);
    expect(isFree(1)).toBe(true);
    expect(freed).toHaveLength(1);
    view.setOwner('a', { watcher: OTHER, revision: 9, lastSeenMs: 1 });
    expect(isFree(2)).toBe(false);
    view.deleted(OTHER, 2);
    expect(isFree(2)).toBe(true);
    expect(freed).toHaveLength(2);
  });

  it('accepts a cluster that names a watcher which has not been seen yet', () => {
    const { view, isFree } = fixture();
    view.setOwner('a', { watcher: 'watcher.third', revision: 9, lastSeenMs: 1 });
    expect(isFree(2)).toBe(false);
    expect(view.others).toBe(2);
  });

  it('knows how long a cluster has been free, which determines the stagger between its candidates', () => {
    const { view, speak } = fixture();
    const since = (key: string, nowMs: number) => view.freeSince(key, { nowMs, silentMs: SILENT_MS });
    expect(since('never held', 100)).toBe(0);
    view.setOwner('b', { watcher: OTHER, revision: 8, lastSeenMs: 500 });
    view.deleted('b', 700);
    expect(since('b', 900)).toBe(700);
    view.setOwner('b', { watcher: OTHER, revision: 9, lastSeenMs: 1_000 });
    expect(since('b', 1_100)).toBeUndefined();
    speak([OWN, OTHER], 0, 5_000);
    speak([OWN], 6_000, 10_000);
    expect(since('a', 12_000)).toBe(10_000);
    view.heartbeat(OTHER, 12_000);
    expect(since('a', 12_000)).toBeUndefined();
    expect(since('a', SILENT_MS + 10)).toBe(SILENT_MS);
  });

  it('ranks after live watchers, and before none of them when they are gone', () => {
    const { view } = fixture();
    const keys = Array.from({ length: 50 }, (_, index) => `cluster-${index}`);
    const ranks = new Set(keys.map((key) => view.rank(key)));
    expect(ranks).toEqual(new Set([0, 1]));
    view.deleted(OTHER, 1);
    expect(keys.every((key) => view.rank(key) === 0)).toBe(true);
  });

  it('reports an expired key once', () => {
    const { speak, freed } = fixture();
    speak([OWN, OTHER], 0, 30_000);
    expect(freed).toHaveLength(1);
  });
});
