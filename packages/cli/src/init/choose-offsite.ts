import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { DestinationSpec } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  KEY_NAMES,
  readReplicaReceipt,
  readStoreEnvironment,
  type StoreEnvironment,
} from '@etcd-ops/core';
import { isInStore } from '@etcd-ops/daemon';
import { OFFSITE } from '../options/offsite-options.ts';
import type { HostSecrets } from '../store/host-secrets.ts';
import { offsiteLocation, offsiteSpec, requireOffsiteBucket, sharesConnection } from '../store/offsite-spec.ts';
import type { ChosenCluster } from './choose-cluster.ts';
import type { InitContext } from './init-context.ts';
import { missingAnswer, NON_INTERACTIVE } from './questions.ts';
import { askForKeys, askForServer, type ReachedStore } from './reach-store.ts';
import { givenCredentials, renewCredentials } from './renew-credentials.ts';
import { adoptOffsite } from './shared-secrets.ts';
import type { SettingsDraft } from './settings-draft.ts';
import { takeCredentials, textOf } from './shell-credentials.ts';

/**
 * Completes the settings of the off-site store. Its address comes from a flag, from the existing configuration file, or from the
 * authenticated secrets that the other hosts share through the bucket. The bucket's `cluster.json` also lists off-site stores, but an
 * attacker could forge that file. `cluster.json` is therefore used only to detect that this host is missing an off-site address.
 */
export async function chooseOffsite(
  context: InitContext,
  { store, storeSpec, name, etcd, stored }: ChosenCluster & ReachedStore,
  secrets: HostSecrets | undefined,
): Promise<DestinationSpec | undefined> {
  const { draft, warnings, signal } = context;
  const isRecorded = stored?.spec?.destinations?.some((one) => one.name === OFFSITE) === true;
  const shared = secrets?.isAuthentic === true ? secrets.fields : undefined;
  // This host has no address for the off-site copy, although the cluster has one.
  if (!draft.has('offsiteBucket') && (isRecorded || shared?.['offsiteBucket'] !== undefined)) {
    // If the primary store is itself the off-site copy, there is no further copy to configure.
    if ((await readReplicaReceipt(store, name, signal)) !== undefined) return undefined;
    if (shared?.['offsiteBucket'] !== undefined) adoptOffsite(draft, shared);
    else {
      const message = {
        en: `The store records that ${name} has an off-site copy, but the copy's location cannot be confirmed on this machine`,
        zh: `存储中记录 ${name} 有异地副本，但本机无法确认其位置`,
      };
      // A new host must not run without the copy. A workstation, or a host that is already set up, only gets a warning.
      if (etcd !== undefined && shared === undefined && !draft.earlier.has('standby')) {
        throw missingAnswer(message, '--offsite-bucket');
      }
      warnings.push({
        en: `${message.en}. To use the copy here, pass --offsite-bucket.`,
        zh: `${message.zh}。如需在本机使用，请给出 --offsite-bucket。`,
      });
    }
  }
  requireOffsiteBucket(await draft.options());
  const isShared = shared?.['offsiteBucket'] === draft.get('offsiteBucket');
  const hasOwnKeys = isShared && shared?.['offsiteHasKeys'] !== undefined;
  const hasCredentials = await chooseConnection(context, { isShared, hasOwnKeys, isHost: etcd !== undefined });
  if (!hasCredentials && hasOwnKeys) {
    const bucket = draft.get('offsiteBucket')!;
    const message = {
      en: `The off-site store ${bucket} needs its own credentials`,
      zh: `异地存储 ${bucket} 使用单独的凭证`,
    };
    if (etcd !== undefined) throw missingAnswer(message, '--offsite-credentials-file');
    warnings.push({
      en: `${message.en}. To read that store from this machine, pass --offsite-credentials-file.`,
      zh: `${message.zh}。如需在本机读取，请给出 --offsite-credentials-file。`,
    });
  }
  const offsite = offsiteSpec(await draft.options());
  if (offsite?.store.provider === 'Local' && isInStore(offsite.store.bucket, storeSpec)) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: '--offsite-bucket is inside the primary store, so the off-site copy would be lost together with the primary store',
        zh: '--offsite-bucket 位于主存储之内，会随其一起丢失',
      },
    });
  }
  // This run adds or removes the off-site copy of an existing cluster, which the other hosts must do too.
  if (
    etcd !== undefined &&
    stored !== undefined &&
    isRecorded !== (offsite !== undefined) &&
    context.given.offsiteBucket !== undefined
  ) {
    warnings.push({
      en: 'Only the active daemon writes the off-site copy. Run init with the same --offsite-bucket on every other host, and restart any daemon that init does not restart.',
      zh: '异地副本只由正在备份的守护进程写入。请在其他每台主机上用相同的 --offsite-bucket 运行 init，并重启不由 init 启动的守护进程。',
    });
  }
  return offsite;
}

/**
 * Saves the connection settings of a new off-site store. The settings are taken from the environment variables of the user's shell, or are
 * prompted for. Returns false if no separate credentials were found for the off-site store.
 */
async function chooseConnection(
  context: InitContext,
  { isShared, hasOwnKeys, isHost }: Record<'isShared' | 'hasOwnKeys' | 'isHost', boolean>,
): Promise<boolean> {
  const { draft, environment } = context;
  const options = await draft.options();
  const location = options.offsiteBucket === undefined ? undefined : offsiteLocation(options.offsiteBucket);
  if (location === undefined || location.provider === 'Local') return true;
  const fromShell = await readStoreEnvironment(location.provider, environment);
  // If the primary and the off-site store have the same provider, that provider's environment variables belong to the primary store.
  const offsiteOnly = location.provider === options.storageProvider ? undefined : fromShell;
  // The shell's credentials may renew the saved ones, if they are meant for the off-site store or if both stores share a key.
  if (draft.earlier.has('offsiteBucket')) {
    if (offsiteOnly !== undefined) await renewCredentials(context, 'offsite', offsiteOnly);
    else if (hadSameKeys(draft)) await renewSharedKey(context, fromShell);
  }
  // This host has already been set up for this bucket.
  if (String(draft.earlier.get('offsiteBucket')) === options.offsiteBucket && draft.earlier.has('standby')) return true;
  // The off-site store uses the connection of the primary store.
  if (sharesConnection(options, location)) return false;
  if (!isShared && !draft.has('offsiteEndpoint')) {
    draft.setDefault('offsiteEndpoint', offsiteOnly?.endpoint);
    draft.setDefault('offsiteRegion', offsiteOnly?.region);
  }
  draft.setDefault('offsiteCacert', fromShell.caFile && resolve(fromShell.caFile));
  // The credentials come from the first of these: the settings, a credentials file of the shell, the shell's keys, and a prompt.
  if (draft.has('offsiteCredentialsFile')) return true;
  if (offsiteOnly?.path !== undefined && statSync(offsiteOnly.path, { throwIfNoEntry: false })?.isFile() === true) {
    takeCredentials(draft, 'offsite', offsiteOnly);
    return true;
  }
  if (isHost && !isShared) await askForServer(context, location.provider, 'offsite');
  // A script cannot be prompted for credentials. In this shell, the SDK would use the primary store's environment variables for the
  // off-site store too. The daemon does not get those variables, so their values are saved as the off-site store's credentials.
  const usesSameKeys = isHost && context.ask === NON_INTERACTIVE && (hasOwnKeys || !isShared);
  const source = usesSameKeys ? fromShell : offsiteOnly;
  if (source?.keys !== undefined && !source.isTemporary) {
    takeCredentials(draft, 'offsite', { ...source, path: undefined });
  } else await askForKeys(context, KEY_NAMES[location.provider], 'offsite');
  return draft.has('offsiteCredentialsFile');
}

/** Renews the off-site store's copy of the primary store's access key. @throws EtcdOpsError USAGE if a replaced key would stay in use. */
async function renewSharedKey(context: InitContext, fromShell: StoreEnvironment): Promise<void> {
  const { given, draft } = context;
  const isMoved = (['bucket', 'storeEndpoint', 'storeAccount'] as const).some(
    (key) => draft.get(key) !== draft.earlier.get(key)?.[0],
  );
  const hasFlag = givenCredentials(given, 'store') !== undefined;
  await renewCredentials(
    context,
    'offsite',
    { ...fromShell, endpoint: undefined, region: undefined },
    isMoved || hasFlag,
  );
  const isOffsiteChosen = given.offsiteCredentialsFile !== undefined || draft.credentialSources.has('offsite');
  if (!given.overwrite || !hasFlag || isMoved || isOffsiteChosen) return;
  const saved = draft.get('offsiteCredentialsFile');
  if (saved === undefined || textOf(given.storeCredentialsFile ?? '') === textOf(saved)) return;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `The off-site store would keep using the access key that this command replaces, from ${saved}`,
      zh: `异地存储会继续使用 ${saved} 中的访问密钥，而本命令要替换的正是该密钥`,
    },
    remedy: {
      en: 'Nothing was changed. Add --offsite-credentials-file, with the new credentials or with that file.',
      zh: '未做任何更改。请加上 --offsite-credentials-file，给出新的凭证或上述文件。',
    },
  });
}

/** Returns whether the primary and off-site stores have used the same access key so far. If so, a new key replaces it for both stores. */
function hadSameKeys({ earlier }: SettingsDraft): boolean {
  const [ofPrimary, ofOffsite] = ['store', 'offsite'].map((of) =>
    textOf(earlier.get(`${of}CredentialsFile`)?.[0] ?? ''),
  );
  return ofPrimary !== '' && ofPrimary === ofOffsite;
}
