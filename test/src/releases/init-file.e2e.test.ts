import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  canOpenNewest,
  decryptBuffer,
  fetchHostFiles,
  Identities,
  LocalStore,
  readClusterRecord,
  readInventory,
} from '@etcd-ops/core';
import { missingServers, skipFor, startEtcd, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, runCliOk } from '../fixture/index.ts';

/** `init --yes --role host` of each release wrote its files into `/var/tmp/init-<release>`, for an etcd at this endpoint. */
const RECORDED_ENDPOINT = 'http://127.0.0.1:23795';

function writeFiles(release: string, scratch: TempDir, endpoint: string): { config: string; text: string } {
  cpSync(join(import.meta.dirname, 'fixtures', `init-${release}`), scratch.path, { recursive: true });
  const config = scratch.file('config.yaml');
  const text = readFileSync(config, 'utf8')
    .replaceAll(`/var/tmp/init-${release}`, scratch.path)
    .replace(RECORDED_ENDPOINT, endpoint);
  writeFileSync(config, text);
  return { config, text };
}

test.for([
  { release: '0.5', storesFiles: false },
  { release: '0.6', storesFiles: true },
  { release: '0.7', storesFiles: true },
  { release: '0.8', storesFiles: true },
  { release: '0.9', storesFiles: true },
  { release: '0.10', storesFiles: true },
  { release: '0.11', storesFiles: true },
])(
  'the file of init $release still works, stores files of the host only on request, and survives a rotation',
  skipFor(missingServers()),
  async ({ release, storesFiles }) => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    await new Keys(etcd).put('/registry/namespaces/kube-system', 'a');
    const { config, text } = writeFiles(release, scratch, etcd.endpoint);
    mkdirSync(scratch.file('etc/kubernetes/manifests'), { recursive: true });
    writeFileSync(
      scratch.file('etc/kubernetes/manifests/api.yaml'),
      'spec: { containers: [{ command: [kube-apiserver] }] }',
    );
    const init = (...flags: string[]) =>
      runCliOk(['init', '--yes', '--config', config, ...flags], {
        cwd: scratch.path,
        env: { ETCD_OPS_SYSTEM_ROOT: scratch.path, XDG_STATE_HOME: scratch.file('state') },
      });
    const store = new LocalStore(scratch.file('backups'));
    const newestFiles = async () =>
      (await readInventory(store, 'etcd')).timelines.at(-1)!.fulls.at(-1)!.hostFiles?.at(-1);
    const keyIn = (name: string) => Identities.fromFiles([scratch.file(name)]);
    const openedBy = async (key: Identities) => {
      const secrets = Buffer.from((await readClusterRecord(store, 'etcd'))!.hostSecrets!, 'base64');
      const [files, shared] = await Promise.allSettled([
        fetchHostFiles(store, (await newestFiles())!, key),
        decryptBuffer('secrets', secrets, key),
      ]);
      return {
        backup: (await canOpenNewest(store, 'etcd', key)).opens,
        secrets: shared.status === 'fulfilled',
        files: files.status === 'fulfilled',
      };
    };

    expect((await init()).stdout).toMatch(
      storesFiles ? /manifests\/api\.yaml[^]*EQUAL/ : /--control-plane-files[^]*EQUAL/,
    );
    // A file without a state directory gains one.
    const after = readFileSync(config, 'utf8');
    expect(text.includes('state-dir') ? after : after.replace(/^ +state-dir: .*\n/m, '')).toBe(text);
    expect((await newestFiles()) !== undefined).toBe(storesFiles);

    if (!storesFiles) await init('--control-plane-files');
    const [oldRecovery, oldDaemon] = [await keyIn('etcd-recovery-key.txt'), await keyIn('config.secrets/identity')];
    expect(await openedBy(oldRecovery)).toEqual({ backup: true, secrets: true, files: true });
    expect(await openedBy(oldDaemon)).toEqual({ backup: true, secrets: true, files: false });

    writeFileSync(scratch.file('new-key.txt'), (await Identities.generate()).keyFileText());
    await init('--rotate-key', 'new-key.txt');
    for (const stolen of [oldRecovery, oldDaemon]) {
      expect(await openedBy(stolen)).toEqual({ backup: false, secrets: false, files: false });
    }
    expect(await openedBy(await keyIn('new-key.txt'))).toEqual({ backup: true, secrets: true, files: true });
    const ofHost = await keyIn('config.secrets/identity');
    expect(await openedBy(ofHost)).toEqual({ backup: true, secrets: true, files: false });
    expect(ofHost.recipients).toContain(oldDaemon.recipients[0]);
  },
);

test.for(['0.7', '0.8', '0.9', '0.10', '0.11'])(
  'both stores of init %s open with the recovery key, and the copy keeps a pin that the first store loses',
  async (release) => {
    await using scratch = tempDir();
    const { config } = writeFiles(release, scratch, 'http://etcd.invalid:2379');
    execFileSync('tar', ['--no-same-owner', '-xzf', scratch.file('stores.tar.gz'), '-C', scratch.path]);
    const colorIn = async (folder: string, ...moment: string[]): Promise<string> => {
      const storeFlags = ['--bucket', scratch.file(folder), '--cluster-name', 'etcd'];
      const key = ['--identity-file', scratch.file('etcd-recovery-key.txt')];
      return (await runCliOk(['get', 'color', ...storeFlags, ...key, ...moment])).stdout;
    };
    expect(await colorIn('backups', '--snapshot', 'before-upgrade')).toMatch(/^red$/m);

    rmSync(scratch.file('backups', 'etcd', 'pin'), { recursive: true });
    await runCliOk(['copy', '--config', config]);
    expect(await colorIn('offsite', '--snapshot', 'before-upgrade')).toMatch(/^red$/m);
    expect(await colorIn('offsite')).toMatch(/^blue$/m);
  },
);
