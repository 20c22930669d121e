import { systemClock } from '@etcd-ops/core';
import { KeyMapping, type Checkpoint, type Difference, type Skip } from '@etcd-ops/etcd-client/mirror-records';
import { expect, test } from 'vitest';
import { withoutSavedKeys } from './saved-keys.ts';
import { follow, Pair, type Change } from './testing/mirror-pair.ts';
import { asRevisions, modelBackups } from './testing/model-backups.ts';

const put = (key: string, value?: string): Change => ({ key: `app/${key}`, value, lease: 0n });
const HISTORY = asRevisions([
  ['saved/a', 'saved/b', 'edited', 'plain', 'gone'].map((key) => put(key, 'old')),
  [put('saved/a'), put('edited', 'bad'), put('added', 'bad')],
  [put('saved/b')],
  [put('gone')],
]);
const LAST = HISTORY.length + 1;
const BY_REVISION: Skip[] = [4, 3].map((revision) => ({ revision, timeline: 1 }));
const BY_PREFIX: Skip[] = [{ deletionsBelow: 'app/saved/', beforeMs: 0, upTo: { timeline: 1, revision: 4 } }];
const SAVED = 'plain=old saved/a=old saved/b=old';

/** Returns two clusters, whose target may differ from the source. */
function looseCopy() {
  const pair = new Pair({ prefix: 'app/', toPrefix: 'copy/', leases: 'none', operationsMax: 128, slowness: 0 });
  for (const key of ['saved/a', 'saved/b', 'saved/junk', 'edited', 'added', 'plain', 'gone', 'junk']) {
    pair.foreign.add(`copy/${key}`);
  }
  return {
    pair,
    damage: (...keys: string[]) =>
      pair.target.write(...keys.map((key) => ({ key: `copy/${key}`, value: 'junk', lease: 0n }))),
    contents: () =>
      pair.target
        .pairs()
        .flatMap(({ key, value }) =>
          key.toString().startsWith('copy/') ? `${key.toString().slice(5)}=${value.toString()}` : [],
        )
        .join(' '),
  };
}

test.for([
  { skips: BY_REVISION, isCompacted: false, expected: `edited=old ${SAVED}` },
  { skips: BY_PREFIX, isCompacted: false, expected: `added=bad edited=bad ${SAVED}` },
  { skips: BY_REVISION, isCompacted: true, expected: `edited=old junk=junk ${SAVED} saved/junk=junk` },
  { skips: BY_PREFIX, isCompacted: true, expected: `added=bad edited=bad ${SAVED} saved/junk=junk` },
])(
  'a repair from backups keeps what was skipped, and what may have been: %j',
  async ({ skips, isCompacted, expected }) => {
    await using backups = modelBackups();
    const { pair, damage, contents } = looseCopy();
    const run = async (): Promise<void> => {
      using mirror = pair.mirror({ ...backups.options, clock: systemClock, signal: new AbortController().signal });
      await mirror.bringTo({ kind: 'latest' });
    };
    for (const changes of HISTORY) pair.write(changes);
    const { addFull, addDelta } = backups.of(HISTORY);
    await addFull(1);
    await addDelta(2, 2);
    await run();
    await pair.writeRequests({ skips });
    await addDelta(3);
    await run();
    if (isCompacted) await addFull(LAST);
    damage('plain', 'gone', 'junk', 'saved/junk');
    await pair.writeRequests({ skips, repair: 'once' });
    await run();
    expect(contents()).toBe(expected);
  },
);

test.for([
  { skips: BY_REVISION, isCompacted: false, expected: `edited=old ${SAVED}` },
  { skips: BY_PREFIX, isCompacted: false, expected: `added=bad edited=bad ${SAVED}` },
  { skips: BY_REVISION, isCompacted: true, expected: `edited=old junk=junk ${SAVED}` },
])('so does a repair from the running source: %j', async ({ skips, isCompacted, expected }) => {
  const { pair, damage, contents } = looseCopy();
  const runUntil = async (isDone: () => boolean): Promise<void> => {
    const run = follow(pair);
    await run.until(() => pair.revision === pair.source.revision && isDone());
    run.stop();
    await run.until();
    await run.ended;
  };
  pair.write(HISTORY[0]!);
  await runUntil(() => true);
  await pair.writeRequests({ skips });
  for (const changes of HISTORY.slice(1, -1)) pair.write(changes);
  await runUntil(() => true);
  if (isCompacted) pair.source.compactRevision = pair.source.revision;
  // The mirror learns of this deletion only from the repair.
  pair.write(HISTORY.at(-1)!);
  damage('plain', 'junk');
  await pair.writeRequests({ skips, repair: 'once' });
  await runUntil(() => contents().includes('plain=old'));
  expect(contents()).toBe(expected);
});

test.for(
  [
    { skips: BY_REVISION, isPassed: true, expected: `edited=old ${SAVED}` },
    { skips: BY_PREFIX, isPassed: true, expected: `added=bad edited=bad ${SAVED}` },
    { skips: BY_REVISION, isPassed: false, expected: `edited=old ${SAVED}` },
    { skips: BY_PREFIX, isPassed: false, expected: `added=bad edited=bad ${SAVED}` },
    { skips: [], isPassed: true, expected: 'added=bad edited=bad plain=old' },
  ].flatMap((one) => [true, false].map((isExpired) => ({ ...one, isExpired }))),
)(
  'a mirror that has fallen behind the deltas keeps what was skipped: %j',
  async ({ skips, isPassed, isExpired, expected }) => {
    await using early = modelBackups();
    await using late = modelBackups();
    const { pair, contents } = looseCopy();
    const run = async ({ options }: typeof early): Promise<void> => {
      using mirror = pair.mirror({ ...options, clock: systemClock, signal: new AbortController().signal });
      await mirror.bringTo({ kind: 'latest' });
    };
    for (const changes of HISTORY) pair.write(changes);
    await early.of(HISTORY).addFull(2);
    await run(early);
    await pair.writeRequests({ skips });
    if (isPassed) await early.of(HISTORY).addDelta(3, 4);
    await run(early);
    const backups = isExpired ? late : early;
    await backups.of(HISTORY).addFull(LAST);
    await run(backups);
    expect(contents()).toBe(expected);
  },
);

test.for([
  { skips: BY_REVISION, expected: `edited=old gone=old ${SAVED}` },
  { skips: BY_PREFIX, expected: `added=bad edited=bad ${SAVED}` },
])('so does a mirror whose running source has compacted its position: %j', async ({ skips, expected }) => {
  const { pair, contents } = looseCopy();
  const catchUp = async (): Promise<void> => {
    const run = follow(pair);
    await run.until(() => pair.revision === pair.source.revision);
    run.stop();
    await run.until();
    await run.ended;
  };
  pair.write(HISTORY[0]!);
  await catchUp();
  await pair.writeRequests({ skips });
  for (const changes of HISTORY.slice(1)) pair.write(changes);
  pair.source.compactRevision = pair.source.revision;
  await catchUp();
  expect(contents()).toBe(expected);
});

test('a repair that comes before the skipped revisions keeps their keys too', async () => {
  const { pair, contents } = looseCopy();
  pair.write(HISTORY[0]!);
  const run = follow(pair);
  await run.until(() => pair.revision === 2);
  await pair.writeRequests({ paused: true });
  await run.clock.advance(10_000);
  for (const changes of HISTORY.slice(1)) pair.write(changes);
  await pair.writeRequests({ skips: BY_REVISION, repair: 'once' });
  await run.until(() => pair.revision === LAST);
  run.stop();
  await run.until();
  expect(contents()).toBe(`edited=old ${SAVED}`);
});

/** The keys `put3` to `put9` were last written at those revisions, and `del3` to `del9` were deleted at them. The mirror is at revision 7. */
test.for<[Skip[], string]>([
  [[4, 6].map((revision) => ({ revision, timeline: 2 })), 'del4 del6 put4 put6'],
  [[{ revision: 9, timeline: 2 }], 'del9 put9'],
  [[{ revision: 4, timeline: 1 }], 'del4 put4'],
  [[{ revision: 4, timeline: 3 }], ''],
  [[{ revision: 10, timeline: 2 }], ''],
  [[{ deletionsBelow: 'del', beforeMs: 0, upTo: { timeline: 2, revision: 8 } }], 'del3 del4 del5 del6 del7 del8'],
  [[{ deletionsBelow: 'del', beforeMs: 0 }], 'del3 del4 del5 del6 del7'],
  [[{ deletionsBelow: 'del', beforeMs: 1 }], 'del3 del4 del5 del6 del7 del8 del9'],
])('with the whole history, %j keeps exactly: %s', async ([skips, expected]) => {
  const keys = ['del', 'put'].flatMap((kind) => [3, 4, 5, 6, 7, 8, 9].map((revision) => `${kind}${revision}`));
  async function* pages() {
    yield keys.map((key) => ({ key: Buffer.from(key), kind: key.startsWith('del') ? 'extra' : 'value' }) as Difference);
  }
  const keyAt = async (key: Uint8Array, revision: number) => {
    const [kind, changed] = [String(key).slice(0, 3), Number(String(key).slice(3))];
    if (revision < changed) return 2;
    return kind === 'del' ? 'absent' : changed;
  };
  const written: string[] = [];
  for await (const page of withoutSavedKeys(pages(), {
    state: { timeline: 2, revision: 9 },
    readable: { keyAt },
    checkpoint: { source: { timeline: 2 }, revision: 7 } as Checkpoint,
    skips,
    mapping: new KeyMapping('', ''),
  })) {
    written.push(...page.map(({ key }) => String(key)));
  }
  expect(keys.filter((key) => !written.includes(key)).join(' ')).toBe(expected);
});
