import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { ETCD_IMAGE } from '../deploy/pinned-images.ts';
import { NEVER } from '../fixture/index.ts';
import { buildImage, composeProject, IMAGE } from './compose-project.ts';
import { docker, ROOT, whyNoCompose } from './docker.ts';
import { WAIT } from './is-done.ts';

const CLUSTERS = `defaults:
  store: { provider: Local, bucket: /backups }
  snapshots: { deltaPeriodMs: ${NEVER} }
  encryption: { recipientsFile: recipients.txt }
clusters:
  - { name: prod, endpoints: ['http://etcd:2379'] }
  - { name: down, endpoints: ['http://etcd:1'] }
`;
const ETCD = `${ETCD_IMAGE} etcd --listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://etcd:2379`;
const UP_MS = 200_000;

test('the archive of a release sets up a fleet that restores the last write', { timeout: 900_000 }, async (context) => {
  const reason = (await whyNoCompose()) ?? (await buildImage());
  if (reason !== undefined) return context.skip(reason);
  await using folder = tempDir();
  const archive = execFileSync(join(ROOT, 'tools/release/pack-compose.sh'), [IMAGE]);
  execFileSync('tar', ['-xz', '-C', folder.path], { input: archive });
  expect(readFileSync(folder.file('docs/operations/undelete.md'), 'utf8')).toContain('ETCD_OPS_UNDELETE_AUTH_DIR');
  const name = `etcd-ops-production-${process.pid}`;
  await using project = composeProject(name, folder.file('compose.yaml'));
  await using _etcd = { [Symbol.asyncDispose]: async () => void (await docker(['rm', '-f', name])) };
  const run = (...args: string[]) => project.run(['run', '--rm', '-T', ...args]);

  await run('setup');
  const key = readFileSync(folder.file('keys/key.txt'), 'utf8');
  await expect(run('prepare')).rejects.toThrow('Replace CHANGE-ME in .env');
  await expect(project.run(['up', '--wait'], UP_MS)).rejects.toThrow("didn't complete successfully");
  expect(await project.run(['logs', 'apply'])).toMatch(/line \d+: the placeholder CHANGE-ME/);
  writeFileSync(folder.file('fleet/clusters.yaml'), CLUSTERS);
  const settings = readFileSync(folder.file('.env'), 'utf8');
  writeFileSync(folder.file('.env'), settings.replaceAll('"url":"https://CHANGE-ME"', '"urlFile":"/fleet/absent"'));
  await run('setup');
  expect(readFileSync(folder.file('keys/key.txt'), 'utf8')).toBe(key);

  await project.explaining(async () => {
    await project.run(['up', '--wait'], UP_MS);
    await docker([
      'run',
      '-d',
      '--name',
      name,
      '--network',
      `${name}_default`,
      '--network-alias',
      'etcd',
      ...ETCD.split(' '),
    ]);
    const status = () => run('cli', 'status', '--cluster-name', 'prod');
    await eventually(async () => /revision 1\b/.test(await status()), WAIT);
    expect(await status()).toMatch(/not delivered.*\/fleet\/absent/);
    await docker(['exec', name, 'etcdctl', 'put', '/last', 'write']);
    await docker(['stop', name]);
    await run('cli', 'restore', '--cluster-name', 'prod', '--data-dir', 'prod');
    expect(await run('cli', 'get', '/last', '--data-dir', '/restored/prod')).toContain('write');
  });
});
