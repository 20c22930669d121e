import type { Identities, Packing, RecipientsSpec } from '@etcd-ops/core';
import type { OptionsOf } from './define-command.ts';
import { boolean, choice, count, file, files, list, optionalBoolean, text } from './flag.ts';
import { fieldsOfOptions } from './spec-fields.ts';

/** The flags for compression and encryption. Every command that writes backups has them. */
export const packingFlags = {
  enableCompression: boolean({
    section: 'compression',
    aliases: ['compress-snapshots'],
    en: 'compress full snapshots and deltas',
    zh: '是否开启备份压缩（全量与增量）',
  }),
  compressionPolicy: choice(['gzip', 'zlib', 'zstd', 'none'], {
    section: 'compression',
    value: 'codec',
    default: 'gzip',
    en: 'compression method',
    zh: '压缩算法',
  }),
  compressionLevel: count({
    field: 'snapshots.compressionLevel',
    section: 'compression',
    value: 'level',
    defaultText: { en: '1', zh: '1' },
    en: 'compression level: 1 to 9 for gzip and zlib, 1 to 19 for zstd',
    zh: '压缩级别：gzip、zlib 为 1 到 9，zstd 为 1 到 19',
  }),
  encryptionRecipients: list({
    field: 'encryption.recipients',
    section: 'encryption',
    value: 'recipients',
    en: 'encrypt with these age public keys (age1...); only the matching private keys can decrypt',
    zh: '加密给这些 age 接收者（公钥 age1...）；只有对应的私钥才能解密',
  }),
  encryptionRecipientsFile: file({
    field: 'encryption.recipientsFile',
    section: 'encryption',
    en: 'file of age public keys, one per line; the file is read again for each backup, so key rotation needs no restart',
    zh: '接收者文件，每行一个；每次备份时重新读取，轮换密钥无需重启',
  }),
};

/** The flag that turns encryption off, for the commands that can begin a repository. */
export const encryptFlags = {
  encrypt: optionalBoolean({
    field: 'encrypt',
    section: 'encryption',
    defaultText: { en: 'as the repository records', zh: '以仓库的记录为准' },
    en: 'refuse to write unencrypted backups; --no-encrypt turns encryption off, unless public keys are given',
    zh: '拒绝写入未加密的备份；--no-encrypt 则关闭加密，除非给出了公钥',
    note: (origin, { encrypt, encryptionRecipients, encryptionRecipientsFile }) =>
      encrypt === false && (encryptionRecipients ?? encryptionRecipientsFile) !== undefined
        ? {
            en: `${origin} has no effect, because public keys are given; the backups are encrypted`,
            zh: `已给出公钥，因此 ${origin} 不起作用；备份仍会加密`,
          }
        : undefined,
  }),
};

/** The flags with which a daemon or a single backup chooses its encryption, apart from the public keys. */
export const encryptionChoiceFlags = {
  ...encryptFlags,
  requireEncryptionChoice: boolean({
    field: 'requireEncryptionChoice',
    section: 'encryption',
    en: 'refuse to begin a new repository without public keys or --no-encrypt',
    zh: '没有公钥也没有 --no-encrypt 时，拒绝创建新仓库',
  }),
};

/** The flags for encrypting the safety backup, which is taken before a command changes the cluster. */
export const recipientFlags = {
  encryptionRecipients: {
    ...packingFlags.encryptionRecipients,
    en: 'encrypt the safety backup (taken before the cluster is changed) with these public keys, instead of those recorded in the store',
    zh: '把安全备份加密给这些公钥，而不论存储中的记录',
  },
  encryptionRecipientsFile: {
    ...packingFlags.encryptionRecipientsFile,
    en: 'file of public keys for the safety backup, one per line',
    zh: '上述公钥的文件，每行一个',
  },
};

export const identityFlags = {
  identityFile: files({
    section: 'encryption',
    completes: 'file',
    en: 'files of age identities (private keys) for decryption, including old ones',
    zh: '用于解密备份的 age 私钥文件；可同时给出旧密钥',
  }),
  identityCommand: text({
    section: 'encryption',
    value: 'command',
    form: 'verbatim',
    en: 'command, such as a KMS client, that prints the private keys for decryption; runs once, without a shell',
    zh: '输出 age 私钥的程序及其参数，如 KMS 的客户端；只运行一次，不经过 shell',
  }),
};

export type PackingOptions = OptionsOf<typeof packingFlags>;
export type RecipientOptions = OptionsOf<typeof recipientFlags>;
export type IdentityOptions = OptionsOf<typeof identityFlags>;

/** Loads the private age keys of --identity-file and --identity-command. Returns undefined without these flags. */
export async function identitiesOf({
  identityFile = [],
  identityCommand,
}: IdentityOptions): Promise<Identities | undefined> {
  if (identityFile.length === 0 && identityCommand === undefined) return undefined;
  // The core is imported only here, because help also loads this file and must start quickly.
  const core = await import('./core-packing.ts');
  return await core.Identities.from({ files: identityFile, command: identityCommand });
}

/** Returns the encryption recipients that the flags name, if any. */
export function recipientsSpecOf(
  options: RecipientOptions,
): { recipients?: string[]; recipientsFile?: string } | undefined {
  return fieldsOfOptions(recipientFlags, options).encryption;
}

/** Returns the compression and encryption that the flags select for new objects. */
export async function packingOf(options: PackingOptions): Promise<Packing> {
  const spec: RecipientsSpec | undefined = recipientsSpecOf(options);
  const core = await import('./core-packing.ts');
  const codec = options.enableCompression ? options.compressionPolicy : 'none';
  const { compressionLevel = core.LEVEL_DEFAULT } = options;
  if (codec !== 'none' && (compressionLevel < 1 || compressionLevel > core.LEVEL_MAX[codec])) {
    throw new core.EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `--compression-level ${compressionLevel} is invalid: ${codec} supports the levels 1 to ${core.LEVEL_MAX[codec]}`,
        zh: `--compression-level：${codec} 的级别为 1 到 ${core.LEVEL_MAX[codec]}，没有 ${compressionLevel}`,
      },
      remedy: { en: 'Choose a level in that range.', zh: '请给出该压缩算法支持的级别。' },
    });
  }
  return { codec, compressionLevel, recipients: spec === undefined ? undefined : await core.readRecipients(spec) };
}
