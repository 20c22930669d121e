import { shellLine, type LocalizedText } from '@etcd-ops/texts';
import type { Call, CallOptions } from '../options/call.ts';
import type { Flags } from '../options/define-command.ts';
import { flagWords } from '../options/flag-words.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { offsiteSpec } from '../store/offsite-spec.ts';
import { optionsOfStore } from '../store/options-of-store.ts';
import { isSameStore, describeStore, type Options } from '../store/locations.ts';
import { CONNECTION_KEY } from '../store/store-spec.ts';

const LOCATION_KEYS = ['bucket', 'storageProvider', 'storeFolder'];
// Passwords and --identity-command are never printed.
const CLUSTER_KEYS = ['clusterName', 'identityFile', 'encryptionRecipients', 'encryptionRecipientsFile'];
const ETCD_KEYS = ['endpoints', 'cacert', 'cert', 'key', 'etcdUsername', 'etcdPasswordFile'];

/**
 * Returns a note that the command does not use the configuration file of `init`. The note lists `flags`, with which the user can apply the
 * file's settings anyway.
 */
export function droppedNote(path: string, saved: CallOptions, flags: readonly string[]): LocalizedText {
  const [name, store] = [String(saved.clusterName), describeStore(saved)];
  const note = {
    en: `Not used: ${path}. The settings in that file are for the cluster ${name} in ${store}.`,
    zh: `未使用 ${path}：其中的设置属于 ${store} 中的 ${name}。`,
  };
  if (flags.length === 0) return note;
  return {
    en: `${note.en} To use those settings for this command too, add \`${shellLine(flags)}\`.`,
    zh: `${note.zh}若它们在此同样适用，请加上 \`${shellLine(flags)}\`。`,
  };
}

/**
 * Returns flags to suggest when a command works on backups that the default configuration file does not describe. The flags repeat the
 * file's settings. Credentials are included only together with the address of their server. Suggesting `--config` would be shorter, but
 * would also apply the saved retention policy and state directory.
 */
export function missingFlags(flags: Flags, call: Call, saved: CallOptions, needsEtcd: boolean): string[] {
  const { options, settings } = call;
  const isOwnCluster = !settings.has('clusterName') || options.clusterName === saved.clusterName;
  const keys = [
    ...(settings.has('bucket') ? [] : LOCATION_KEYS),
    ...(isOwnCluster ? CLUSTER_KEYS : []),
    ...(isOwnCluster && needsEtcd && !settings.has('etcdUsername') ? ETCD_KEYS : []),
  ];
  const offered = { ...Object.fromEntries(keys.map((key) => [key, saved[key]])), ...connectionFor(call, saved) };
  // Do not suggest a flag that the user has already set.
  return flagWords(offered, Object.fromEntries(Object.entries(flags).filter(([key]) => !settings.has(key))));
}

function withoutSlash(address: unknown): string {
  return String(address).replace(/\/$/, '');
}

/** Returns the saved connection settings of the store, or of its off-site copy, if the command uses the same server. Otherwise none. */
function connectionFor({ options, settings }: Call, saved: CallOptions): Options {
  const offsite = offsiteSpec(saved as RepositoryOptions)?.store;
  const offsiteOptions = offsite && optionsOfStore(offsite);
  const savedStore: Options =
    offsiteOptions !== undefined && isSameStore(offsiteOptions, options) ? offsiteOptions : saved;
  const isSameServer = ['storeEndpoint', 'storeAccount'].every(
    (key) => options[key] === undefined || withoutSlash(options[key]) === withoutSlash(savedStore[key]),
  );
  const namesProvider = settings.has('bucket') || settings.has('storageProvider');
  if (!isSameServer || (namesProvider && options.storageProvider !== savedStore['storageProvider'])) return {};
  return Object.fromEntries(Object.entries(savedStore).filter(([key]) => CONNECTION_KEY.test(key)));
}
