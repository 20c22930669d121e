import { mkdirSync, writeFileSync } from 'node:fs';
import { Identities } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { createKeys } from './choose-keys.ts';
import { leaveFormerCluster } from './former-cluster.ts';
import type { InitContext } from './init-context.ts';
import { SettingsDraft } from './settings-draft.ts';

test.for([
  ['prod', true],
  ['staging', false],
] as const)('a host of prod that is set up as %s keeps its heartbeat, state and keys: %s', async ([name, keeps]) => {
  await using dir = tempDir();
  const [key, keyFile] = [await Identities.generate(), dir.file('config.secrets', 'identity')];
  mkdirSync(dir.file('config.secrets'));
  writeFileSync(keyFile, key.keyFileText());
  const earlier = {
    clusterName: ['prod'],
    heartbeatUrlFile: [dir.file('heartbeat')],
    notifyUrlFile: [dir.file('webhook')],
    stateDir: [dir.file('state')],
    identityFile: [keyFile],
    encryptionRecipients: [...key.recipients],
  };
  const draft = new SettingsDraft(dir.file('config.yaml'), new Map(Object.entries(earlier)), dir.path);
  const given = { encrypt: true, notifyUrlFile: dir.file('webhook'), recoveryKeyFile: dir.file('new.txt') };
  const context = { given, draft, warnings: [] } as unknown as InitContext;
  leaveFormerCluster(context, { name });
  const recoveryKey = await createKeys(context, name);
  const secret = /AGE-SECRET\S+/.exec(key.keyFileText())![0];
  expect([
    draft.has('heartbeatUrlFile'),
    draft.has('stateDir'),
    draft.values.get('encryptionRecipients')!.includes(key.recipients[0]!),
    draft.readSecret('identityFile')!.includes(secret),
    recoveryKey === undefined,
    draft.secrets.get(`${keyFile}-of-prod`)?.includes(secret) !== true,
  ]).not.toContain(!keeps);
  expect(draft.has('notifyUrlFile')).toBe(true);
});
