import { existsSync } from 'node:fs';
import { encodeClusterName } from '@etcd-ops/core';
import { flagName } from '../options/define-command.ts';
import { readLines } from '../settings/read-lines.ts';
import type { ChosenCluster } from './choose-cluster.ts';
import type { InitContext } from './init-context.ts';
import { OFFSITE_KEYS } from '../options/offsite-options.ts';

/** The settings that belong to one cluster, and that a new cluster must not inherit. */
const CLUSTER_SETTINGS = [
  'heartbeatUrlFile',
  'notifyUrlFile',
  'notifySecretFile',
  'notifyHeadersFile',
  'notifyCommand',
  'stateDir',
  ...OFFSITE_KEYS,
];
const ENCRYPTION_SETTINGS = ['encryptionRecipients', 'encryptionRecipientsFile', 'identityFile', 'identityCommand'];

/**
 * Removes the previous cluster's settings when a host gets a different cluster name, for example on a clone of a production host. Settings
 * that are passed again as flags are kept. If backups already exist under the new name, the encryption keys are kept too, because they may
 * be needed to decrypt those backups.
 */
export function leaveFormerCluster(
  { given, draft, warnings }: Pick<InitContext, 'given' | 'draft' | 'warnings'>,
  { name, stored }: ChosenCluster,
): void {
  const formerName = draft.earlier.get('clusterName')?.[0];
  if (formerName === undefined || formerName === name) return;
  const flags: Record<string, unknown> = { ...given };
  const isGiven = (key: string): boolean =>
    // The flags for encryption keys are not copied into the draft, because `createKeys` reads them directly.
    (CLUSTER_SETTINGS.includes(key) || key === 'identityCommand') &&
    // A file setting such as `notifyUrlFile` also counts as given if its inline form, `notifyUrl`, is given.
    (flags[key] ?? flags[key.replace(/File$/, '')]) !== undefined;
  const dropped = [...CLUSTER_SETTINGS, ...(stored === undefined ? ENCRYPTION_SETTINGS : [])].filter(
    (key) => draft.values.has(key) && !isGiven(key),
  );
  for (const key of dropped) draft.values.delete(key);
  if (dropped.length > 0) {
    warnings.push({
      en: `The cluster ${name} does not inherit these settings of ${formerName}: ${dropped.map(flagName).join(', ')}.`,
      zh: `${name} 不会继承 ${formerName} 的这些设置：${dropped.map(flagName).join('、')}。`,
    });
  }
  const keyFile = draft.secretPath('identityFile');
  if (stored !== undefined || !existsSync(keyFile)) return;
  // `init` shares the whole key file with the other hosts of the new cluster. The previous cluster's keys must not be shared with them, so
  // those keys are moved to a separate file.
  const formerKeyFile = `${keyFile}-of-${encodeClusterName(formerName)}`;
  draft.secrets.set(
    formerKeyFile,
    [formerKeyFile, keyFile]
      .filter(existsSync)
      .map((path) => readLines(path))
      .join('\n'),
  );
  draft.hasNewKeyFile = true;
  warnings.push({
    en: `The private key of ${formerName} stays in ${formerKeyFile}. Delete that file if this host must not read the backups of ${formerName}.`,
    zh: `${formerName} 的私钥保留在 ${formerKeyFile}。若本机不应读取那些备份，请删除该文件。`,
  });
}
