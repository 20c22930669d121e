import { fakeDisk } from '@etcd-ops/core/testing';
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
    const lack = (isWatching: boolean) => findLack({ cluster: site.spec, stateDir: '/', signal }, isWatching);
    expect(`${await lack(true)} ${await lack(false)}`).toBe(ofHost);
  },
);
