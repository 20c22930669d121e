import { existsSync } from 'node:fs';
import { readConnectionFile } from '@etcd-ops/bus';
import { decodeText, EtcdOpsError } from '@etcd-ops/core';
import { findStateDir } from '@etcd-ops/daemon';
import { shellLine } from '@etcd-ops/texts';
import { flagName } from '../options/define-command.ts';
import { bucketUrl } from '../store/bucket-url.ts';
import { CONNECTION_KEY } from '../store/store-spec.ts';
import { readLines } from '../settings/read-lines.ts';
import { SERVICE_FOLDERS } from '../settings/service-folders.ts';
import type { ChosenCluster } from './choose-cluster.ts';
import type { InitContext } from './init-context.ts';
import type { SettingTexts, SettingsDraft } from './settings-draft.ts';

/**
 * Plans the move of a host's backups to a different store, and returns whether there is such a move. The existing backups stay in the old
 * store, so a warning shows the command that copies them.
 * @throws EtcdOpsError USAGE if a daemon is running that `init` does not restart.
 */
export async function planMove(
  { given, draft, warnings }: InitContext,
  { name, stored }: ChosenCluster,
  hasService: boolean,
): Promise<boolean> {
  // Only a host that was set up before can move. `init` writes the setting `standby` on every host.
  const former = draft.earlier.has('standby') ? draft.formerLocation() : undefined;
  if (former === undefined) return false;
  const [oldLocation, newLocation] = [bucketUrl(former), bucketUrl(await draft.options())];
  // A bucket with the same URL is still another store if it is on another server and has no backups of this cluster.
  const isOtherServer = stored === undefined && draft.earlier.get('storeEndpoint')?.[0] !== draft.get('storeEndpoint');
  if (former.clusterName !== name || (oldLocation === newLocation && !isOtherServer)) return false;

  const stateDir =
    draft.get('stateDir') ?? findStateDir(former, hasService ? { serviceState: SERVICE_FOLDERS.state } : {});
  // Keep using the old state directory, although the default path of the state directory depends on the bucket. While the new bucket is
  // empty, only the state directory records which timeline the daemon is writing.
  if (hasService && stored === undefined && former.storageProvider !== 'Local') draft.setDefault('stateDir', stateDir);
  const runningDaemon =
    given.plan || (hasService && given.startService) ? undefined : await readConnectionFile(stateDir);
  if (runningDaemon !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `A daemon (process ${runningDaemon.daemonPid}) still backs up to ${oldLocation}`,
        zh: `守护进程（进程 ${runningDaemon.daemonPid}）仍在向 ${oldLocation} 备份`,
      },
      remedy: {
        en: 'Nothing was changed. Stop the daemon, run this command again with --overwrite, and then start the daemon.',
        zh: '未做任何更改。请停止守护进程，加上 --overwrite 再次运行本命令，然后启动守护进程。',
      },
    });
  }
  const copy = shellLine([
    'etcd-ops',
    'copy',
    '--bucket',
    oldLocation,
    '--to-bucket',
    newLocation,
    ...reachingFlags(draft),
  ]);
  warnings.push({
    en: `The earlier backups stay in ${oldLocation}. After this setup, copy them to ${newLocation} with \`${copy}\``,
    zh: `较早的备份仍在 ${oldLocation} 中。设置完成后，请复制 ${newLocation} 缺少的部分：\`${copy}\``,
  });
  return true;
}

/**
 * Returns the connection flags for the suggested `copy` command. If the saved connection works for both the old and the new store, this is
 * just --config. Otherwise each store gets separate flags.
 */
function reachingFlags(draft: SettingsDraft): string[] {
  const { values, path } = draft;
  const sourceFlags = toFlags(keepFormerCredentials(draft), CONNECTION_KEY);
  if (String(sourceFlags) === String(toFlags(values, CONNECTION_KEY))) return ['--config', path];
  return [
    ...toFlags(values, /^(?:clusterName|identityFile)$/),
    ...sourceFlags,
    ...toFlags(values, CONNECTION_KEY, 'to-'),
  ];
}

/** Returns the settings of the old store. If this run overwrites its credentials file, the old credentials are saved in a separate file. */
function keepFormerCredentials({ earlier, secrets }: SettingsDraft): SettingTexts {
  const [path = ''] = earlier.get('storeCredentialsFile') ?? [];
  const text = secrets.has(path) && existsSync(path) ? readLines(path, decodeText) : undefined;
  if (text === undefined || text === secrets.get(path)) return earlier;
  secrets.set(`${path}.former`, text);
  return new Map([...earlier, ['storeCredentialsFile', [`${path}.former`]]]);
}

/** Formats the settings whose keys match `keys` as flags, such as `--to-store-endpoint=URL`. */
function toFlags(settings: SettingTexts, keys: RegExp, prefix = ''): string[] {
  return [...settings].flatMap(([key, texts]) =>
    keys.test(key) ? texts.map((text) => `--${prefix}${flagName(key)}=${text}`) : [],
  );
}
