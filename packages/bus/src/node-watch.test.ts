import { nanos, type PeerInfo, type StreamInfo } from 'nats';
import { expect, test } from 'vitest';
import { readReplicas } from './node-watch.ts';

const infoOf = (peer: Partial<PeerInfo>, last_seq: number): StreamInfo =>
  ({
    state: { last_seq },
    cluster: { leader: 'n1', replicas: [{ name: 'n3', current: false, active: nanos(300), ...peer }] },
  }) as StreamInfo;

test.for<[string, Partial<PeerInfo>, number, boolean[]]>([
  ['current', { current: true }, 0, []],
  ['a few writes behind under load', { lag: 3 }, 500, []],
  ['stuck under load', { lag: 900 }, 500, [false]],
  ['stuck on an idle stream', { lag: 3 }, 0, [false]],
  ['offline', { offline: true }, 0, [true]],
  ['silent, although it has every write', { current: true, active: nanos(20_000) }, 0, [true]],
  ['unknown to a new leader', { active: 0 }, 0, [true]],
])('a replica that is %s', ([, peer, written, down]) => {
  const first = readReplicas(infoOf({ lag: 1 }, 100), undefined, 7);
  expect(readReplicas(infoOf(peer, 100 + written), first, 5_000).degraded).toEqual(
    down.map((isDown) => ({ node: 'n3', isDown, sinceMs: 7 })),
  );
});
