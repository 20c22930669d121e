import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { Keys, startBackedUpEtcd, startDaemon } from '../fixture/index.ts';

describe('the daemon', skipFor(missingServers()), () => {
  test('stores its last changes when it stops, and after a restart those that it missed', async () => {
    await using cluster = await startBackedUpEtcd({ prepare: (keys) => keys.put('/before', 'the first full') });
    const { etcd, keys, repository, daemon } = cluster;
    const last = await keys.put('/last', 'before the stop');
    await daemon.tasks.captured(last);
    expect((await daemon.stop()).exitCode).toBe(0);
    expect(await repository.head()).toBe(last);

    await keys.delete('/before');
    const missed = await keys.put('/missed', 'while no daemon ran');
    await using again = await startDaemon([...repository.flags, '--endpoints', etcd.endpoint], repository);
    await again.tasks.store(missed);
    expect((await repository.inventory()).timelines).toHaveLength(1);
    await using restored = await repository.boot();
    expect(await new Keys(restored).moment()).toEqual(await keys.moment());

    const status = await repository.run(['status']);
    expect(status.exitCode, status.stdout + status.stderr).toBe(0);
  });
});
