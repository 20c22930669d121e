import { clusterSpecSchema } from '@etcd-ops/bus';
import { Identities, LocalStore } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import type { InitOptions } from '../options/init-options.ts';
import type { ChosenCluster } from './choose-cluster.ts';
import { obtainKey } from './choose-keys.ts';
import { NON_INTERACTIVE } from './questions.ts';
import { SettingsDraft } from './settings-draft.ts';

const newRecipient = async (): Promise<string> => (await Identities.generate()).recipients[0]!;

test.for([0, 1])('a further host that names %i recipients keeps those of the repository', async (count) => {
  await using scratch = tempDir();
  const recorded = [await newRecipient(), await newRecipient()];
  const added = await Promise.all(Array.from({ length: count }, newRecipient));
  const spec = clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: ['http://127.0.0.1:1'],
    store: { provider: 'Local', bucket: scratch.path },
    encryption: { recipients: recorded },
  });
  const draft = new SettingsDraft(scratch.file('config.yaml'), new Map(), scratch.path);
  const given = (count === 0 ? {} : { encryptionRecipients: added }) as InitOptions;
  const etcd = { clusterId: 1n, members: ['m1'], revision: 1 };

  await obtainKey(
    { given, draft, environment: {}, ask: NON_INTERACTIVE, warnings: [], signal: new AbortController().signal },
    new LocalStore(scratch.path),
    { name: 'prod', etcd, stored: { spec } as ChosenCluster['stored'] },
  );
  expect(draft.values.get('encryptionRecipients')?.toSorted()).toEqual([...recorded, ...added].toSorted());
});

test('a host with other recipients than the repository takes those only with --overwrite', async ({ signal }) => {
  await using scratch = tempDir();
  const [recorded, own] = [[await newRecipient()], [await newRecipient()]];
  const draft = new SettingsDraft(scratch.file('config.yaml'), new Map([['encryptionRecipients', own]]), scratch.path);
  const join = (overwrite: boolean): Promise<void> =>
    obtainKey(
      { given: { overwrite } as InitOptions, draft, environment: {}, ask: NON_INTERACTIVE, warnings: [], signal },
      new LocalStore(scratch.path),
      { name: 'prod', etcd: {}, stored: { spec: { encryption: { recipients: recorded } } } } as ChosenCluster,
    );
  await expect(join(false)).rejects.toThrow(`would not encrypt to ${recorded[0]}`);
  await join(true);
  expect(draft.values.get('encryptionRecipients')).toEqual(recorded);
});
