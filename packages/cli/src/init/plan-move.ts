import { existsSync, readFileSync } from 'node:fs';
import { readConnectionFile } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { stateDirectory } from '@etcd-ops/daemon';
import { shellLine } from '@etcd-ops/texts';
import { flagName } from '../options/define-command.ts';
import { bucketUrl } from '../store/bucket-url.ts';
import { CONNECTION_KEY } from '../store/store-spec.ts';
import { SERVICE_FOLDERS } from '../settings/service-folders.ts';
import type { ChosenCluster } from './choose-cluster.ts';
import type { InitContext } from './init-context.ts';
import { parseSettings, type SettingTexts, type SettingsDraft } from './settings-draft.ts';

const LOCATION_KEYS = ['bucket', 'storageProvider', 'storeFolder', 'clusterName'];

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
  if (!draft.earlier.has('standby') || !draft.earlier.has('bucket')) return false;
  const former = parseSettings(new Map([...draft.earlier].filter(([key]) => LOCATION_KEYS.includes(key))));
  const [from, to] = [bucketUrl(former), bucketUrl(await draft.options())];
  const isOtherServer = stored === undefined && draft.earlier.get('storeEndpoint')?.[0] !== draft.get('storeEndpoint');
  if (former.clusterName !== name || (from === to && !isOtherServer)) return false;

  const stateDir = draft.get('stateDir') ?? stateDirectory(former, SERVICE_FOLDERS.state);
  // Keep using the old state directory, although the default path of the state directory depends on the bucket. While the new bucket is
  // empty, only the state directory records which timeline the daemon is writing.
  if (hasService && stored === undefined && former.storageProvider !== 'Local') draft.setDefault('stateDir', stateDir);
  const running = given.plan || (hasService && given.startService) ? undefined : await readConnectionFile(stateDir);
  if (running !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `A daemon (process ${running.daemonPid}) still backs up to ${from}`,
        zh: `守护进程（进程 ${running.daemonPid}）仍在向 ${from} 备份`,
      },
      remedy: {
        en: 'Nothing was changed. Stop the daemon, run this command again with --overwrite, and then start the daemon.',
        zh: '未做任何更改。请停止守护进程，加上 --overwrite 再次运行本命令，然后启动守护进程。',
      },
    });
  }
  const copy = shellLine(['etcd-ops', 'copy', '--bucket', from, '--to-bucket', to, ...reachingFlags(draft)]);
  warnings.push({
    en: `The earlier backups stay in ${from}. After this setup, copy them to ${to} with \`${copy}\``,
    zh: `较早的备份仍在 ${from} 中。设置完成后，请复制 ${to} 缺少的部分：\`${copy}\``,
  });
  return true;
}

/**
 * Returns the connection flags for the suggested `copy` command. If the saved connection works for both the old and the new store, this is
 * just --config. Otherwise each store gets separate flags.
 */
function reachingFlags(draft: SettingsDraft): string[] {
  const { values, path } = draft;
  const ofSource = flagsOf(keepFormerCredentials(draft), CONNECTION_KEY);
  if (String(ofSource) === String(flagsOf(values, CONNECTION_KEY))) return ['--config', path];
  return [...flagsOf(values, /^(?:clusterName|identityFile)$/), ...ofSource, ...flagsOf(values, CONNECTION_KEY, 'to-')];
}

/** Returns the settings of the old store. If this run overwrites its credentials file, the old credentials are saved in a separate file. */
function keepFormerCredentials({ earlier, secrets }: SettingsDraft): SettingTexts {
  const [path = ''] = earlier.get('storeCredentialsFile') ?? [];
  const text = secrets.has(path) && existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  if (text === undefined || text === secrets.get(path)) return earlier;
  secrets.set(`${path}.former`, text);
  return new Map([...earlier, ['storeCredentialsFile', [`${path}.former`]]]);
}

function flagsOf(settings: SettingTexts, keys: RegExp, prefix = ''): string[] {
  return [...settings].flatMap(([key, texts]) =>
    keys.test(key) ? texts.map((text) => `--${prefix}${flagName(key)}=${text}`) : [],
  );
}
