import type { StoreSpec } from '@etcd-ops/core';
import { shellLine } from '@etcd-ops/texts';
import { withAbsolutePaths } from '../options/connection-flags.ts';
import { flagsOf } from '../options/flag-index.ts';
import { flagWords } from '../options/flag-words.ts';
import { asOfFlags } from '../options/as-of-option.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { variablesOf } from '../options/resolve-options.ts';
import { bucketUrl } from '../store/bucket-url.ts';
import { optionsOfStore } from '../store/options-of-store.ts';
import type { CopyOptions } from './copy-flags.ts';

const { bucket: _, storageProvider: __, storeFolder: ___, clusterName: ____, ...connectionFlags } = repositoryFlags;
// The flags that are repeated in the suggested command. --identity-command is left out, because its arguments may contain a token.
const REPEATED = { ...connectionFlags, identityFile: identityFlags.identityFile };

/**
 * Returns the command that restores a snapshot file from the copy. The command ignores the source's configuration file and environment
 * variables, because they could select the source store, or send the source's credentials to the target.
 */
export function restoreCommand(
  target: StoreSpec,
  { clusterName, identityFile }: Pick<CopyOptions, 'clusterName' | 'identityFile'>,
  environment: Readonly<Record<string, string | undefined>>,
): string {
  const store = optionsOfStore(target);
  // Even a restore writes to the bucket: it adds a hold. The bucket may require server-side encryption for every write.
  const sse = target.provider === 'Local' ? undefined : target.sse;
  const options = { ...store, storeSse: sse?.mode, storeSseKmsKeyId: sse?.kmsKeyId, identityFile };
  const unset = flagsOf({ flags: { ...repositoryFlags, ...asOfFlags, ...destinationFlags } })
    .filter(({ key }) => key !== 'bucket' && key !== 'clusterName')
    .flatMap(variablesOf)
    .flatMap((name) => (environment[name] ? ['-u', name] : []));
  return shellLine([
    ...(unset.length === 0 ? [] : ['env', ...unset]),
    'etcd-ops',
    'restore',
    '--config',
    '/dev/null',
    '--bucket',
    bucketUrl(store),
    '--cluster-name',
    clusterName,
    ...flagWords(withAbsolutePaths(options, REPEATED), REPEATED),
    '--to-file',
    'restored.db',
  ]);
}
