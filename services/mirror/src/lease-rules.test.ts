import { expect, test, vi } from 'vitest';
import { follow, Pair } from './testing/mirror-pair.ts';

test.for(['between two runs', 'while the mirror runs', 'just before the promotion'])(
  'keys whose lease ran out at the target %s are there again when it is promoted',
  async (when) => {
    const pair = new Pair({ prefix: 'app/', toPrefix: 'copy/', leases: 'keep', operationsMax: 128, slowness: 0 });
    pair.write([{ key: 'app/leased', value: 'x', lease: 1n }]);
    let run = follow(pair);
    await run.until(() => pair.revision === 2);
    const expire = (): void => {
      pair.foreign.add('copy/leased');
      pair.target.expireLeases();
    };
    if (when === 'between two runs') {
      run.stop();
      await run.until();
      expire();
      run = follow(pair);
    } else if (when === 'while the mirror runs') {
      expire();
      await run.clock.advance(5_000);
    } else {
      // The watch of the target is delayed, so only a renewal can detect the expired lease.
      pair.target.keys.delayWatches();
      const renew = pair.target.keys.renewLease.bind(pair.target.keys);
      vi.spyOn(pair.target.keys, 'renewLease').mockImplementationOnce(async (id) => {
        expire();
        return await renew(id);
      });
    }
    await pair.writeRequests({ promoteAt: 2 });
    await run.until();
    expect(await run.ended).toBe('promoted');
    expect(pair.foreign.delete('copy/leased')).toBe(true);
    pair.expectEqual();
  },
);
