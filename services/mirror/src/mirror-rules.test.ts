import { setImmediate as nextTurn } from 'node:timers/promises';
import { systemClock } from '@etcd-ops/core';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { follow, Pair, setUp, transactions } from './testing/mirror-pair.ts';
import { asRevisions, modelBackups } from './testing/model-backups.ts';

test('a mirror of a running source is exact at each checkpoint, over restarts, and up to its promotion', async () => {
  const pauses = fc.noBias(fc.infiniteStream(fc.constantFrom(0, 0, 0, 0, 0, 1, 1, 1, 3, 3, 12, 'restart' as const)));
  const property = fc.asyncProperty(setUp, transactions, pauses, async (given, history, pause) => {
    const pair = new Pair(given);
    for (const changes of history.slice(0, 5)) pair.write(changes);
    let run = follow(pair);
    await run.until(() => pair.revision !== undefined);
    for (const changes of history.slice(5)) {
      pair.write(changes);
      const turns = pause.next().value as number | 'restart';
      for (let turn = 0; turn < (turns === 'restart' ? 2 : turns); turn++) await nextTurn();
      if (turns !== 'restart') continue;
      run.stop();
      await run.until();
      await run.ended;
      run = follow(pair);
    }
    const promoteAt = pair.source.revision + 1;
    await pair.writeRequests({ promoteAt });
    for (const value of ['last', 'too late']) pair.write([{ key: 'app/a/b', value, lease: 0n }]);
    await run.until();
    expect([await run.ended, pair.revision]).toEqual(['promoted', promoteAt]);
  });
  await fc.assert(property, { numRuns: 60 });
});

test('a mirror of backups reaches any revision, forwards and back, from deltas that overlap', async () => {
  const stops = fc.noBias(fc.array(fc.nat(99), { minLength: 2, maxLength: 3 }));
  const property = fc.asyncProperty(setUp, transactions, stops, async (given, random, percents) => {
    await using backups = modelBackups();
    const pair = new Pair(given);
    const history = asRevisions([[], ...random]);
    for (const changes of history) pair.write(changes);
    const { last, addFull, addDelta } = backups.of(history);
    await addFull(2);
    for (let first = 3; first <= last; first += 8) await addDelta(first, first + 9);
    for (const revision of [2, ...percents.map((percent) => 2 + Math.floor(((last - 1) * percent) / 100)), last]) {
      using mirror = pair.mirror({ ...backups.options, clock: systemClock, signal: new AbortController().signal });
      await mirror.bringTo({ kind: 'revision', revision });
      expect(pair.revision).toBe(revision);
    }
  });
  await fc.assert(property, { numRuns: 20 });
});
