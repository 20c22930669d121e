import { eventually, oldestAndNewestNats } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { deadSubject, DEAD_STREAM, doneSubject, HISTORY_STREAM } from '../names.ts';
import { connectAs, refusalsOf, twoAccountsOrSkip } from '../testing/two-accounts.ts';
import { ensureTopology } from '../topology.ts';

describe.each(oldestAndNewestNats())('two accounts on nats-server %s', (version) => {
  test('results of restores are kept in both, and those written in CORE stay there', async (context) => {
    await using server = await twoAccountsOrSkip(context, version);
    await using core = await connectAs(server, 'operator');
    await using ops = await connectAs(server, 'operator-ops');
    await ensureTopology(core, { part: 'core' });
    await ensureTopology(ops, { part: 'ops' });
    const lines = async (bus: typeof core, stream: string): Promise<number> =>
      (await (await bus.jsm()).streams.info(stream)).state.messages;

    await using restorer = await connectAs(server, 'restorer-ops');
    const refusals = refusalsOf(restorer);
    const ids = { msgID: 'once' };
    await restorer.js.publish(doneSubject('restore', 'prod'), 'done', ids);
    await restorer.js.publish(doneSubject('restore', 'prod'), 'done', ids);
    await restorer.js.publish(deadSubject('restore', 'prod'), 'dead');
    for (const bus of [core, ops]) {
      await eventually(async () => (await lines(bus, HISTORY_STREAM)) === 1);
      await eventually(async () => (await lines(bus, DEAD_STREAM)) === 1);
    }
    expect(refusals).toEqual([]);

    // No service of CORE may write such a result; even the role that manages its streams cannot create one in OPS.
    await using uploader = await connectAs(server, 'uploader');
    await expect(uploader.js.publish(doneSubject('restore', 'prod'), 'forged')).rejects.toThrow(
      /permissions violation/i,
    );
    await using scheduler = await connectAs(server, 'scheduler');
    await expect(scheduler.js.publish(doneSubject('restore', 'prod'), 'forged')).rejects.toThrow(
      /permissions violation/i,
    );
    expect(await lines(core, HISTORY_STREAM)).toBe(1);
    expect(await lines(ops, HISTORY_STREAM)).toBe(1);
  });
});
