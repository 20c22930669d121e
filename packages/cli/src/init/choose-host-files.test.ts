import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Identities, openStore } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { chooseHostFiles } from './choose-host-files.ts';
import type { InitContext } from './init-context.ts';
import { NON_INTERACTIVE } from './questions.ts';
import { SettingsDraft } from './settings-draft.ts';

test.each([true, false])('unasked, the files are backed up only if all can be read: %s', async (isReadable) => {
  await using scratch = tempDir();
  const root = realpathSync(scratch.path);
  const [manifests, key] = [join(root, 'etc/kubernetes/manifests'), join(root, 'sa.key')];
  const command = ['kube-apiserver', '--service-account-key-file=/keys/sa.key'];
  const containers = [{ command, volumeMounts: [{ name: 'keys', mountPath: '/keys' }] }];
  const spec = { containers, volumes: [{ name: 'keys', hostPath: { path: root } }] };
  mkdirSync(manifests, { recursive: true });
  writeFileSync(join(manifests, 'api.yaml'), JSON.stringify({ spec }));
  if (isReadable) {
    writeFileSync(key, 'key');
  }
  const context: InitContext = {
    given: { filesRecipients: (await Identities.generate()).recipients } as InitContext['given'],
    draft: new SettingsDraft(join(root, 'config.yaml'), new Map(), root),
    ask: NON_INTERACTIVE,
    environment: { ETCD_OPS_SYSTEM_ROOT: root },
    commands: [],
    warnings: [],
    signal: new AbortController().signal,
  };
  const store = await openStore({ provider: 'Local', bucket: root });
  const paths = await chooseHostFiles(context, store, { name: 'prod', isKubernetes: true });
  expect([paths.includes(key), context.draft.has('controlPlaneFiles')]).toEqual([isReadable, isReadable]);
  expect(context.warnings).toMatchObject(isReadable ? [] : [{ en: expect.stringContaining(key) }]);
});
