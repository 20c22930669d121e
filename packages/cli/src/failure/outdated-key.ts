import { EtcdOpsError, type Surface } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';
import type { SavedOptions } from '../options/saved-options.ts';
import { TERMINAL } from '../output/reach-flags.ts';

type KeyOptions = IdentityOptions & SavedOptions & { config?: string };

/** Adds the advice to pass the recovery key to a decryption error. The daemon has a separate key file, which stays on the etcd hosts. */
export function withRecoveryKey(error: EtcdOpsError, options: KeyOptions): EtcdOpsError {
  // Only a decryption error has the fact `encryptedTo`.
  if (error.facts['encryptedTo'] === undefined || !hasSavedKey(options)) return error;
  const { code, message, facts, cause } = error;
  const remedy = (say: Surface): LocalizedText => {
    const { en, zh } = howToUpdate(say, options);
    return {
      en: `The key that init saved cannot decrypt this backup. Pass the recovery key with ${say.option('identity-file')}. ${en}`,
      zh: `init 保存的密钥无法解密该备份。请用 --identity-file 给出恢复密钥。${zh}`,
    };
  };
  return EtcdOpsError.relayed(code, { message, remedy, facts, cause });
}

/** Returns a warning if the key that `init` saved cannot decrypt the latest full snapshot, whose key fingerprints are `recipients`. */
export async function outdatedKeyNotes(
  cluster: string,
  recipients: readonly string[] | undefined,
  options: KeyOptions,
): Promise<LocalizedText[]> {
  if (recipients === undefined || !hasSavedKey(options) || options.identityCommand !== undefined) return [];
  // `status` needs no key, so an unreadable key must not make it fail.
  const identities = await identitiesOf(options).catch(() => undefined);
  if (identities === undefined || recipients.some((one) => identities.fingerprints.includes(one))) return [];
  const { en, zh } = howToUpdate(TERMINAL, options);
  return [
    {
      en: `The key on this machine is outdated, and cannot decrypt the latest backup of ${cluster}. ${en}`,
      zh: `本机的密钥已过时，无法解密 ${cluster} 最新的备份。${zh}`,
    },
  ];
}

function hasSavedKey({ savedByInit }: SavedOptions): boolean {
  return savedByInit?.includes('identityFile') === true;
}

function howToUpdate(say: Surface, { config }: KeyOptions): LocalizedText {
  const init = say.command('init', '--identity-file', 'FILE', ...(config === undefined ? [] : ['--config', config]));
  return {
    en: `After a key rotation, run ${init} with the new recovery key. On a host that takes backups, use --rotate-key instead of --identity-file.`,
    zh: `密钥轮换后，请用新的恢复密钥运行 ${init}；在执行备份的主机上，请把 --identity-file 换成 --rotate-key。`,
  };
}
