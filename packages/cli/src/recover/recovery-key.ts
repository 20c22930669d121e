import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findIdentities, Identities, isEtcdOpsError, orError, plainValue } from '@etcd-ops/core';
import { failureLine } from '@etcd-ops/texts/failures';
import { parsePath } from '@etcd-ops/texts/parse';
import { askKey } from '../output/ask-key.ts';
import { say } from '../output/say.ts';

/** The name of a link to the recovery key. On a workstation, `init` creates it next to the daemon's encryption key. */
export const RECOVERY_KEY_LINK = 'recovery-key';

const QUESTION = {
  en: 'The recovery key is needed to restore the files of a new host. Paste the key (AGE-SECRET-KEY-1...), or the path of the key file.',
  zh: '恢复新主机的文件需要恢复密钥。请粘贴该密钥（AGE-SECRET-KEY-1...），或密钥文件的路径。',
};

/**
 * Obtains the recovery key. A recovery needs it to decrypt the certificates and manifests for a freshly installed host. It tries the file
 * that `init` linked to, and then asks on the terminal until `canDecrypt` accepts a key. An empty answer returns undefined.
 */
export async function obtainRecoveryKey(
  { identityFile = [] }: { identityFile?: string[] },
  canDecrypt: (key: Identities) => Promise<boolean>,
): Promise<Identities | undefined> {
  const files = identityFile.map((path) => join(dirname(path), RECOVERY_KEY_LINK)).filter((path) => existsSync(path));
  // `orError` returns the error instead of throwing it.
  const linkedKey = await orError(() => Identities.fromFiles(files));
  if (files.length > 0 && !isEtcdOpsError(linkedKey) && (await canDecrypt(linkedKey))) {
    return linkedKey;
  }
  while (process.stdin.isTTY && process.stderr.isTTY) {
    const answer = await askKey(QUESTION);
    const text = typeof answer === 'string' ? plainValue(answer) : '';
    if (text === '') {
      break;
    }
    const key = await orError(() => readTypedKey(text));
    if (!isEtcdOpsError(key) && (await canDecrypt(key))) {
      return key;
    }
    say(
      isEtcdOpsError(key)
        ? failureLine(key)
        : { en: 'That key cannot decrypt the backed-up files of the host.', zh: '该密钥无法解密这些文件。' },
    );
  }
  return undefined;
}

/**
 * Reads the private key that the user typed, either as a file path or as the key itself. Input that is not the path of an existing file is
 * always parsed as a key. If it were treated as a path, a mistyped private key would be printed in the "file not found" error.
 */
export async function readTypedKey(text: string): Promise<Identities> {
  // Text that contains a private key is never tried as a path.
  const path = findIdentities(text).length > 0 ? '' : parsePath(text);
  return await Identities.from(existsSync(path) ? { files: [path] } : { texts: [{ name: '--identity-file', text }] });
}
