import { writeFileSync } from 'node:fs';
import { clusterSpecSchema } from '@etcd-ops/bus';
import { checkRecipients, encodeClusterRecord, encryptBuffer, Identities, openStore } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { chooseEncryption } from './choose-encryption.ts';
import { optionsOfStore } from './options-of-store.ts';
import { areOutdated, requireCurrentKeys } from './outdated-keys.ts';

// Each letter is a key: d and r are those of the daemons and for recovery, D and R replace them, and e is for escrow.
test.for([
  ['missed a rotation', { current: 'DR' }, true],
  ['missed a rotation that kept the escrow key', { used: 'dre', confirmed: 'dre', current: 'DRe' }, true],
  ['missed a new recovery key', { current: 'dR' }, true],
  ['has no private key, and missed a rotation', { decryptable: '', confirmed: '', current: 'DR' }, true],
  ['is a workstation of 0.6', { used: 'd', confirmed: 'd', current: 'dr' }, true],
  ['is up to date', { current: 'dr' }, false],
  ['finds no encrypted backup', { current: '' }, false],
  ['finds a further recipient', { current: 'dre' }, false],
  ['finds another key of the daemons', { current: 'Dr' }, false],
  ['has rotated before the others', { used: 'DR', decryptable: 'dD', confirmed: 'DR', current: 'dr' }, false],
  ['got a new recovery key by an edit', { used: 'dR', current: 'dr' }, false],
  ['has only the recovery key', { used: 'r', decryptable: 'r', confirmed: 'r', current: 'dr' }, false],
] as const)('a machine that %s', ([, given, expected]) => {
  const { used, decryptable, confirmed, current } = { used: 'dr', decryptable: 'd', confirmed: 'dr', ...given };
  const keys = {
    used: used.split(''),
    decryptable: decryptable.split(''),
    confirmed: confirmed.split(''),
    ofDaemons: ['d'],
  };
  expect(areOutdated(keys, current.split(''))).toBe(expected);
});

test('a workstation of 0.6 backs up only in an emergency, or for recipients that it names', async () => {
  await using scratch = tempDir();
  using _ = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const [daemons, recovery] = [await Identities.generate(), await Identities.generate()];
  const recipients = [...daemons.recipients, ...recovery.recipients];
  const location = { provider: 'Local', bucket: scratch.file('share') } as const;
  const spec = clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: ['etcd.example:2379'],
    store: location,
    encryption: { recipients },
  });
  // 0.6 neither authenticates the shared secrets nor lists the recipients in the key file.
  const secrets = Buffer.from(JSON.stringify({ identity: daemons.keyFileText() }));
  const hostSecrets = (await encryptBuffer(secrets, await checkRecipients(recipients))).toString('base64');
  const facts = { cluster: 'prod', clusterId: '1', createdAt: new Date(0).toISOString(), spec, hostSecrets };
  const store = await openStore(location);
  await store.put('prod/cluster.json', encodeClusterRecord({ version: 1, kind: 'cluster', ...facts }));
  writeFileSync(scratch.file('key'), daemons.keyFileText(), { mode: 0o600 });
  const saved = { ...optionsOfStore(location), clusterName: 'prod', identityFile: [scratch.file('key')] };
  const choose = (given: object) =>
    chooseEncryption(store, spec, { ...saved, savedByInit: Object.keys(saved), ...given });

  await expect(choose({})).rejects.toThrow('keys on this machine are outdated');
  expect(await choose({ savedByInit: undefined })).toEqual({ recipients: daemons.recipients });
  vi.spyOn(store, 'get').mockRejectedValueOnce(new Error('The store is away'));
  const ofInit = { ...saved, savedByInit: Object.keys(saved) };
  await expect(requireCurrentKeys(store, daemons.recipients, ofInit)).rejects.toThrow('away');
  expect(await choose({ isEmergency: true })).toEqual({ recipients: daemons.recipients });
  expect(await choose({ encryptionRecipients: daemons.recipients })).toEqual({ recipients: daemons.recipients });
});
