import { existsSync } from 'node:fs';
import { CONFIRMED_COMMENT, decodeCommentedLines, Identities } from '@etcd-ops/core';
import { endorse, findEndorsements, type HostSecrets } from '../store/host-secrets.ts';
import { readLines } from '../settings/read-lines.ts';
import type { SettingsDraft } from './settings-draft.ts';

export interface KeyFileUpdate {
  cluster: string;
  added?: readonly (Identities | undefined)[];
  /**
   * The recipients that are verified, and may be used to encrypt. The key file may contain other keys, which date from before a key
   * rotation or come from an unauthenticated record in the bucket. Those other keys are used only to decrypt.
   */
  confirmed: readonly string[];
  recoveryKey?: Identities | undefined;
  secrets?: HostSecrets | undefined;
}

/** Reuses the key in the secrets directory, which remains even if the configuration file is deleted. */
export function adoptExistingKey(draft: SettingsDraft): void {
  const path = draft.secretPath('identityFile');
  if (existsSync(path) && !draft.hasNewKeyFile) draft.setDefault('identityFile', path);
}

/** Plans this machine's key file. Keys are never removed, because an old key may be the only one that decrypts some backup. */
export async function updateKeyFile(
  draft: SettingsDraft,
  { cluster, added = [], confirmed, recoveryKey, secrets }: KeyFileUpdate,
): Promise<void> {
  const path = draft.secretPath('identityFile');
  const files = draft.values.get('identityFile') ?? [];
  const keyLines = added.flatMap((key) => key?.keyFileText().split('\n') ?? []).filter(Boolean);
  if (keyLines.length === 0 && !files.includes(path)) return;
  const existingLines =
    existsSync(path) && !draft.hasNewKeyFile ? readLines(path, decodeCommentedLines).split('\n') : [];
  // The comment that lists the confirmed recipients is dropped here, and written anew below.
  const lines = [...existingLines, ...keyLines].filter((line) => line !== '' && !line.startsWith(CONFIRMED_COMMENT));
  const ownIdentities = await Identities.from({ texts: [{ name: path, text: [...new Set(lines)].join('\n') }] });
  // An endorsement is a MAC with which a recovery key vouches for a daemon key. Only a confirmed key that is not in the file may endorse.
  const endorser = recoveryKey?.only(confirmed.filter((one) => !ownIdentities.recipients.includes(one)));
  const comments = [
    ...(secrets?.isAuthentic === true ? findEndorsements(secrets.fields['identity']!) : []),
    ...ownIdentities.only(confirmed).recipients.flatMap((one) => (endorser ? endorse(endorser, cluster, one) : [])),
    `${CONFIRMED_COMMENT} ${confirmed.join(' ')}`,
  ];
  draft.setSecret('identityFile', [...new Set([...lines, ...comments])].join('\n'));
  draft.set('identityFile', files.includes(path) ? files : [path, ...files]);
}
