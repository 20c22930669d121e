import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { orError } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { refuseEphemeralPaths } from './ephemeral-paths.ts';
import { SettingsDraft } from './settings-draft.ts';

const IMAGE = 'usr/local/bin/etcd-ops-ready';

test.for([
  { marker: IMAGE, mount: '/volumes/keys/_data ext4', outcome: 'accepted' },
  { marker: IMAGE, mount: `/volumes/${'a'.repeat(64)}/_data ext4`, outcome: 'refused' },
  { marker: IMAGE, mount: '/ tmpfs', outcome: 'refused' },
  { marker: IMAGE, mount: '/srv ext4', config: 'my keys-not', outcome: 'warned of' },
  { marker: IMAGE, mount: '/ tmpfs', command: 'sleep\0infinity\0', outcome: 'warned of' },
  { marker: '.dockerenv', mount: '/ tmpfs', outcome: 'warned of' },
  { marker: 'no-container', mount: '/ tmpfs', outcome: 'accepted' },
])('with $marker, keys in $mount are $outcome', async ({ marker, mount, config = 'my keys', command, outcome }) => {
  await using scratch = tempDir();
  const root = realpathSync(scratch.path);
  const [source, type] = mount.split(' ');
  const mounts = `1 0 0:1 / / rw - overlay overlay rw\n2 1 8:1 ${source} ${root}/my\\040keys rw shared:1 - ${type} x rw\n`;
  for (const [name, text] of Object.entries({ [marker]: '', 'my keys/file': '', 'proc/self/mountinfo': mounts })) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  mkdirSync(join(root, 'proc/1'));
  writeFileSync(join(root, 'proc/1/cmdline'), command ?? '/sbin/docker-init\0--\0etcd-ops\0init\0--yes\0');
  const draft = new SettingsDraft(join(root, config, 'config.yaml'), new Map(), root);
  draft.setSecret('identityFile', 'key');
  const context = { draft, environment: { ETCD_OPS_SYSTEM_ROOT: root }, warnings: [] };
  const paths = { newRecoveryKey: join(root, 'my keys/key.txt'), localBucket: undefined };
  const refusal = await orError(async () => refuseEphemeralPaths(context, paths));
  expect(refusal instanceof Error ? 'refused' : context.warnings.length > 0 ? 'warned of' : 'accepted').toBe(outcome);
});
