import { mkdirSync, writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { findKubeconfig, listKubeTargets } from './kube-targets.ts';

test('a request chooses only among the kubeconfigs in the folder of its cluster', async () => {
  await using scratch = tempDir();
  for (const cluster of ['prod', 'other']) mkdirSync(scratch.file(cluster));
  for (const file of ['prod/staging.kubeconfig', 'prod/endpoints', 'other/own.kubeconfig']) {
    writeFileSync(scratch.file(file), '');
  }
  expect(await findKubeconfig('staging', 'prod', scratch.path)).toBe(scratch.file('prod/staging.kubeconfig'));
  for (const name of ['own', '../other/own', 'endpoints']) {
    await expect(findKubeconfig(name, 'prod', scratch.path)).rejects.toThrow('Configured targets: staging');
  }
  expect((await listKubeTargets('unknown', scratch.path)).size).toBe(0);
});
