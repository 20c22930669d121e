import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { startKnownCluster, valuesAt } from '../fixture/index.ts';
import { startUi } from './start-ui.ts';

describe("the console's API", skipFor(missingServers()), () => {
  test('shows the past to whoever opened its link, and undeletes what was planned', async () => {
    await using cluster = await startKnownCluster();
    const { etcd, keys, moments, repository } = cluster;
    await using ui = await startUi(...repository.flags, '--endpoints', etcd.endpoint, '--allow-writes');
    const timeline = await ui.send('clusters/prod/timeline');
    expect(await timeline.json()).toMatchObject({ newest: { revision: moments.head.revision } });
    expect((await fetch(timeline.url)).status).toBe(401);

    const moment = `clusters/prod/moments/${moments.beforeDeletions.revision}@1`;
    await ui.command.until(async () => (await ui.ask<{ state: string }>(moment)).state === 'open');
    expect(await ui.ask(`${moment}/value?key=/config/colour`)).toMatchObject({ value: { text: 'blue' } });

    const select = { prefix: '/jobs/' };
    const undelete = async (plan: string): Promise<string> =>
      await (await ui.send(`${moment}/return`, { select, plan })).text();
    const outdated = await ui.ask<{ plan: string }>(`${moment}/plan`, { select });
    await keys.put('/jobs/1', 'created after the plan');
    await undelete(outdated.plan);
    expect(await keys.values('/jobs/')).toEqual({ '/jobs/1': 'created after the plan' });

    expect(await undelete((await ui.ask<{ plan: string }>(`${moment}/plan`, { select })).plan)).toContain('"done"');
    expect(await keys.values('/jobs/')).toEqual({
      ...valuesAt(moments.beforeDeletions, '/jobs/'),
      '/jobs/1': 'created after the plan',
    });
  });
});
