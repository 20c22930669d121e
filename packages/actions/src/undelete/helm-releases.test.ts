import { describe, expect, test } from 'vitest';
import { summarizePlan } from '../browse/undelete/summarize-plan.ts';
import { planUndelete, type UndeleteRequest } from './index.ts';
import { WAYS, World } from './testing/index.ts';

const record = (release: string, revision: number): string => `secrets/shop/sh.helm.release.v1.${release}.v${revision}`;
const withStatus = (status: string) => ({ metadata: { labels: { owner: 'helm', status } } });
const SETTINGS = 'configmaps/shop/settings';

describe.for(WAYS)('through %s', (way) => {
  async function installed() {
    const world = new World(way, {
      [record('web', 1)]: withStatus('deployed'),
      [record('db', 1)]: withStatus('deployed'),
      [SETTINGS]: { data: { version: '1' } },
    });
    const revision = await world.backUp();
    const advised = async (options: UndeleteRequest, flags = ['--cluster-name', 'c']): Promise<string[]> => {
      await world.backUp();
      const { result } = await planUndelete({ namespace: ['shop'], revision, ...options }, world.undeleteContext);
      const { manualSteps = [] } = summarizePlan(result, {}, flags);
      return manualSteps.flatMap(({ text, commands }) =>
        commands.length === 0 ? text.en : commands.map((words) => words.join(' ')),
      );
    };
    const rollback = `etcd-ops rollback --release web --namespace shop --cluster-name c --revision ${revision}`;
    return { world, advised, rollback: expect.stringContaining(rollback) as unknown };
  }

  test('overwriting after an upgrade advises a rollback of the upgraded release only', async () => {
    const { world, advised, rollback } = await installed();
    world.objects.patch(SETTINGS, { data: { version: '2' } });
    expect(await advised({ overwrite: true })).toEqual([]);
    world.objects.patch(record('web', 1), withStatus('superseded'));
    expect(await advised({ overwrite: true })).toEqual([rollback]);
    expect(await advised({})).toEqual([]);
    const elsewhere = await advised({ overwrite: true }, ['--kube-target', 'staging']);
    expect(elsewhere).toEqual([expect.stringContaining('`rollback --release` instead, with --kubeconfig')]);
  });

  test('a deleted record gets the advice only if the plan also overwrites', async () => {
    const { world, advised, rollback } = await installed();
    world.etcd.set({ [`/registry/${record('web', 1)}`]: undefined });
    expect(await advised({ overwrite: true })).toEqual([]);
    world.objects.patch(SETTINGS, { data: { version: '2' } });
    expect(await advised({ overwrite: true })).toEqual([rollback]);
  });
});
