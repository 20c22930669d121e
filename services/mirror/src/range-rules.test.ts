import { isEtcdOpsError, orError } from '@etcd-ops/core';
import { KeyMapping, MirrorTarget } from '@etcd-ops/etcd-client/mirror-records';
import { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import { expect, test, vi } from 'vitest';
import { claimRange } from './claim-range.ts';
import type { MirrorOptions } from './mirror-options.ts';
import { follow, Pair } from './testing/mirror-pair.ts';

const PREFIXES = ['', 'cop', 'copy', 'copy/', 'copy/a', 'copy0', 'free/'];
const row = (key: string, value?: string) => ({
  key: Buffer.from(key),
  value: value === undefined ? value : Buffer.from(value),
  lease: 0n,
});

test('a first copy needs a range without keys, or --replace, and never one that another mirror has', async () => {
  for (const taken of [undefined, ...PREFIXES]) {
    const etcd = new MemoryEtcd();
    etcd.commit([row('copy/b', 'own')]);
    const source = { cluster: 'other', clusterId: '1', timeline: 1 };
    const other = { source, prefix: 'app/', toPrefix: taken!, leases: 'none', revision: 1 } as const;
    if (taken !== undefined) await new MirrorTarget(etcd.keys, { name: 'other' }).advance([], other);
    for (const [toPrefix, replace] of PREFIXES.flatMap((one) => [true, false].map((flag) => [one, flag] as const))) {
      const mapping = new KeyMapping('app/', toPrefix);
      const options = {
        name: 'prod',
        cluster: 'prod',
        keys: etcd.keys,
        mapping,
        foreignWrites: 'overwrite',
        replace,
      } as const;
      const claim = await orError(() => claimRange(new MirrorTarget(etcd.keys, options), options));
      const overlaps = taken !== undefined && (taken.startsWith(toPrefix) || toPrefix.startsWith(taken));
      const isRefused = overlaps || (!replace && 'copy/b'.startsWith(toPrefix));
      expect(isEtcdOpsError(claim, 'MIRROR_RANGE_OCCUPIED'), `${taken} ${toPrefix} ${replace}`).toBe(isRefused);
    }
  }
});

/** Returns a pair whose mirror runs, and has copied two keys. */
async function copied(options: Partial<MirrorOptions> = {}) {
  const pair = new Pair({ prefix: 'app/', toPrefix: 'copy/', leases: 'none', operationsMax: 128, slowness: 0 });
  const write = (key: string): void => pair.write([{ key, value: String(pair.source.revision), lease: 0n }]);
  for (const key of ['app/a', 'app/b']) write(key);
  const run = follow(pair, options);
  await run.until(() => pair.revision === pair.source.revision);
  const stop = async (): Promise<void> => {
    run.stop();
    await run.until();
  };
  return { pair, write, run, stop };
}

async function expectRefused(pair: Pair, options: Partial<MirrorOptions>, code: string): Promise<void> {
  const { revision } = pair.target;
  const run = follow(pair, options);
  await run.until();
  await expect(run.ended).rejects.toMatchObject({ code });
  expect(pair.target.revision).toBe(revision);
}

test('a mirror that finds keys in its range writes nothing', async () => {
  const pair = new Pair({ prefix: '', toPrefix: 'copy/', leases: 'none', operationsMax: 128, slowness: 0 });
  await expectRefused(pair, { replace: false }, 'MIRROR_RANGE_OCCUPIED');
});

test.for<Partial<MirrorOptions>>([
  { cluster: 'staging' },
  { mapping: new KeyMapping('app', 'copy/') },
  { mapping: new KeyMapping('app/', 'copy') },
])('a mirror does not continue one of the same name that copies something else: %#', async (options) => {
  const { pair, write, stop } = await copied();
  await stop();
  write('app/a');
  await expectRefused(pair, { ...options, replace: true }, 'MIRROR_RANGE_OCCUPIED');
});

test('a mirror whose checkpoint is deleted does not begin anew', async () => {
  const { pair, write, run } = await copied();
  pair.target.commit([row('/etcd-ops/mirror/prod/checkpoint')]);
  const { revision } = pair.target;
  write('app/a');
  await run.until();
  await expect(run.ended).rejects.toMatchObject({ facts: { ofMirror: 'checkpoint-gone' } });
  expect(pair.target.revision).toBe(revision);
});

const FOREIGN = [row('copy/new', 'foreign'), row('copy/b', 'foreign'), row('copy/b')];

test.for(
  (['refuse', 'overwrite', 'report'] as const).flatMap((foreignWrites) =>
    ['while it runs', 'between two runs'].map((when) => ({ foreignWrites, when })),
  ),
)(
  'what another client writes $when is undone only on request, here $foreignWrites',
  async ({ foreignWrites, when }) => {
    for (const [at, foreign] of FOREIGN.entries()) {
      const { pair, write, stop, ...first } = await copied({ foreignWrites });
      const isKept = (): boolean =>
        String(pair.target.pairs().find(({ key }) => key.equals(foreign.key))?.value) === String(foreign.value);
      if (when === 'between two runs') await stop();
      pair.foreign.add(String(foreign.key));
      pair.target.commit([foreign]);
      let run = when === 'between two runs' ? follow(pair, { foreignWrites }) : first.run;
      await run.clock.advance(5_000);
      write('app/a');
      await run.until(() => pair.revision === pair.source.revision);
      expect([isKept(), pair.revision === pair.source.revision]).toEqual([
        foreignWrites !== 'overwrite',
        foreignWrites !== 'refuse',
      ]);

      if (foreignWrites === 'refuse') {
        await expect(run.ended).rejects.toMatchObject({
          code: 'MIRROR_RANGE_CHANGED',
          facts: { key: String(foreign.key) },
        });
        await expectRefused(pair, {}, 'MIRROR_RANGE_CHANGED');
        const remedy = (['repair', 'replace', 'overwrite'] as const)[at];
        if (remedy === 'repair') await pair.writeRequests({ repair: 'once' });
        run = follow(pair, {
          replace: remedy === 'replace',
          foreignWrites: remedy === 'overwrite' ? remedy : 'refuse',
        });
      } else if (foreignWrites === 'report') await pair.writeRequests({ repair: 'once' });
      await run.until(() => !isKept() && pair.revision === pair.source.revision);
      pair.foreign.clear();
      pair.expectEqual();
      expect(pair.revision).toBe(pair.source.revision);
      run.stop();
      await run.until();
      expect(await run.ended).toBe('stopped');
    }
  },
);

test('a put of another client is found after the target has compacted its event', async () => {
  const { pair, write, stop } = await copied();
  await stop();
  pair.foreign.add('copy/b');
  for (const key of ['copy/b', 'copy0']) pair.target.commit([row(key, 'own')]);
  pair.target.compactRevision = pair.target.revision;
  write('app/b');
  const run = follow(pair);
  await run.until();
  await expect(run.ended).rejects.toMatchObject({ code: 'MIRROR_RANGE_CHANGED', facts: { key: 'copy/b' } });
});

test('a value that the target refuses ends the mirror before its revision, in a change and in a copy', async () => {
  const { pair, write, run } = await copied();
  const accept = pair.target.keys.write.bind(pair.target.keys);
  vi.spyOn(pair.target.keys, 'write').mockImplementation(async (guards, writes) =>
    writes.some(({ key }) => String(key) === 'copy/large')
      ? { outcome: 'too-large', revision: 0 }
      : accept(guards, writes),
  );
  for (const key of ['app/a', 'app/large', 'app/b']) write(key);
  await run.until();
  await expect(run.ended).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' });
  expect(pair.revision).toBe(pair.source.revision - 2);
  const again = follow(pair, { replace: true });
  await again.until();
  await expect(again.ended).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' });
  expect(pair.revision).toBeUndefined();
});

test('writes beside the range do not stop a mirror, and a repair does not excuse the next write in it', async () => {
  const { pair, write, run } = await copied();
  pair.target.commit([row('copy', 'own'), row('copy0', 'own')]);
  await pair.writeRequests({ repair: 'once' });
  await run.clock.advance(5_000);
  write('app/a');
  await run.until(() => pair.revision === pair.source.revision);
  pair.foreign.add('copy/new');
  pair.target.commit([row('copy/new', 'foreign')]);
  await run.until();
  await expect(run.ended).rejects.toMatchObject({ code: 'MIRROR_RANGE_CHANGED', facts: { key: 'copy/new' } });
});
