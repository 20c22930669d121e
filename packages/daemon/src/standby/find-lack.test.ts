import { fakeDisk, ManualClock } from '@etcd-ops/core/testing';
import { Handover, WriterPoll } from '@etcd-ops/writer';
import { storedSite } from '@etcd-ops/writer/testing';
import { expect, test } from 'vitest';
import { findDiskLack, findLack } from './find-lack.ts';

test.for([
  [15, 'disk', 'disk disk'],
  [999, 'reserve', 'undefined etcd'],
  [1_000, undefined, 'undefined etcd'],
] as const)(
  'with %i MiB free and a reserve of 1,000, a disk lacks %s, and a host with and without a watch: %s',
  async ([freeMib, expected, ofHost], { signal }) => {
    await using site = await storedSite();
    using _disk = fakeDisk(() => freeMib * 2 ** 20);
    expect(await findDiskLack('/')).toBe(expected);
    const writers = new WriterPoll('test', async () => site.repository.store, new ManualClock());
    const handover = new Handover({ cluster: site.spec, stateDir: '/', writers, signal }, findLack);
    const lack = (isWatching: boolean) => handover.findSuccessor({ isWatching }).then(() => handover.lack);
    expect(`${await lack(true)} ${await lack(false)}`).toBe(ofHost);
  },
);
