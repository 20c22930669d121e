/**
 * When `init` runs again, the shell may have credentials that differ from the saved ones. The shell's credentials may be a rotated access
 * key, or just the user's personal credentials. They therefore replace the saved credentials only if the user confirms, and only if they
 * give the same read and write access to the store. --overwrite alone is not always a confirmation, because the user may have passed it to
 * change another setting (`findOtherSettings`). If the saved credentials stay, `init` prints the reason. With --overwrite it also
 * fails, because the user may revoke the old access key after a success.
 */
import { resolve } from 'node:path';
import { EtcdOpsError, isEtcdOpsError, type StoreEnvironment, type StoreSpec } from '@etcd-ops/core';
import { processEnvironment } from '@etcd-ops/service-kit';
import { shellLine, type LocalizedText } from '@etcd-ops/texts';
import { flagName } from '../options/define-command.ts';
import { ANY_VALUE, withoutLogin } from '../options/flag-words.ts';
import { offsiteSpec } from '../store/offsite-spec.ts';
import { storeSpec } from '../store/store-spec.ts';
import { findBackups, findLostAccess } from './compare-access.ts';
import type { InitContext } from './init-context.ts';
import { findOtherSettings, findSettingsWithoutStore } from './requested-changes.ts';
import type { SettingsDraft, StorePrefix } from './settings-draft.ts';
import { credentialsPath, hasOtherCredentials, ownFileOf, sourceOf, takeCredentials } from './shell-credentials.ts';

/** Why the shell's credentials are not saved. `isDeclined` means that the user has answered no to replacing the saved ones. */
type Objection = LocalizedText & { isDeclined?: boolean };

/**
 * Compares a store's saved connection settings with those in the shell, and renews the credentials if allowed. A flag overrides both.
 * @param isForOtherStore Whether the shell's credentials are meant for another store, and may or may not work for this one.
 * @throws EtcdOpsError USAGE if the saved credentials would stay in spite of --overwrite.
 */
export async function renewCredentials(
  context: InitContext,
  of: StorePrefix,
  fromShell: StoreEnvironment,
  isForOtherStore = false,
): Promise<void> {
  const { draft, given } = context;
  const isOtherServer = noteOtherSettings(context, of, fromShell);
  const profile = of === 'store' ? draft.get('storeProfile') : undefined;
  const saved = credentialsPath(draft, of) ?? (profile && `profile ${profile}`);
  // There is nothing to renew if a flag gives credentials, if none are saved, or if the shell has the saved ones.
  if (givenCredentials(given, of) !== undefined || saved === undefined) return;
  const isRequested = !isForOtherStore && requestsReplacement(context, of, fromShell);
  const { variable, path, keys } = fromShell;
  if (isRequested && variable !== undefined && (path ?? keys ?? fromShell.profile) === undefined) {
    const reason = { en: 'they are not a complete access key', zh: '它们不是完整的访问密钥' };
    throw notReplaced(context, { of, fromShell, saved, reason });
  }
  if (!hasOtherCredentials(draft, of, fromShell)) return;
  // The user did not choose the default AWS profile explicitly, so it is considered only if the saved credentials may have come from it.
  if (variable === undefined && saved !== draft.secretPath(`${of}CredentialsFile`)) return;
  const reason: Objection | undefined = isOtherServer
    ? { en: 'they are meant for another server', zh: '它们属于另一台服务器' }
    : (findObjection(context, of, fromShell) ?? (await tryCredentials(context, of, fromShell)));
  if (reason === undefined) return takeCredentials(draft, of, fromShell);
  if (isRequested && reason.isDeclined !== true) throw notReplaced(context, { of, fromShell, saved, reason });
  draft.notTaken.push({
    en: `The credentials in ${saved} stay in use. The credentials from ${sourceOf(fromShell)} differ, and are NOT saved: ${reason.en}.`,
    zh: `仍使用 ${saved} 中的凭证。${sourceOf(fromShell)} 的凭证与之不同，且未被保存：${reason.zh}。`,
  });
}

/** Returns the value of the flag that gives a store's credentials, if there is one. */
export function givenCredentials(given: InitContext['given'], of: StorePrefix): string | undefined {
  return (
    given[`${of}CredentialsFile`] ?? (of === 'store' ? (given.storeCredentialsDir ?? given.storeProfile) : undefined)
  );
}

/** Returns whether the user may expect this run to replace the saved credentials with those of the shell. */
function requestsReplacement(context: InitContext, of: StorePrefix, { variable, profile }: StoreEnvironment): boolean {
  const { given, draft, environment, serviceVariables = {} } = context;
  if (!given.overwrite) return false;
  // The default AWS profile is present in every run, so it counts only in a run that is for nothing else.
  if (variable === undefined) return draft.credentialSources.size === 0 && findOtherSettings(context, of).length === 0;
  // The daemon reads a saved profile itself, with whichever key the profile has.
  if (variable.endsWith('_PROFILE') && profile === draft.get('storeProfile')) return false;
  // The user has not passed a variable that is only in the service's environment file.
  return serviceVariables[variable] !== environment[variable] || variable in processEnvironment();
}

function notReplaced(
  { draft }: InitContext,
  {
    of,
    fromShell,
    saved,
    reason,
  }: { of: StorePrefix; fromShell: StoreEnvironment; saved: string; reason: LocalizedText },
): EtcdOpsError {
  const key = ([`${of}CredentialsFile`, 'storeCredentialsDir', 'storeProfile'] as const).find((one) => draft.has(one))!;
  const keepFlag = shellLine([`--${flagName(key)}`, draft.get(key)!]);
  return new EtcdOpsError('USAGE', {
    message: {
      en: `The credentials from ${sourceOf(fromShell)} cannot replace those in ${saved}: ${reason.en}`,
      zh: `${sourceOf(fromShell)} 的凭证无法替换 ${saved} 中的凭证：${reason.zh}`,
    },
    remedy: {
      en: `Nothing was changed, so do not revoke the old access key. If you meant to keep it, add ${keepFlag}.`,
      zh: `未做任何更改，因此请勿吊销旧的访问密钥。如果本就想保留它，请加上 ${keepFlag}。`,
    },
  });
}

/**
 * Returns whether the shell's credentials may be saved for a store that has none. If a host was set up without credentials, its daemon uses
 * a cloud IAM role, and saved credentials would override that role.
 */
export async function mayAddCredentials(context: InitContext, fromShell: StoreEnvironment): Promise<boolean> {
  const { draft, environment, serviceVariables = {} } = context;
  const { variable, path, keys, profile, isTemporary } = fromShell;
  const isFromServiceFile = variable !== undefined && serviceVariables[variable] === environment[variable];
  const hasPermanentCredentials = path !== undefined || (!isTemporary && (keys ?? profile) !== undefined);
  const isHost = draft.earlier.has('standby');
  const isSetUp = isHost || draft.earlier.has('bucket');
  // There is no role to protect on a new machine or with a saved profile, and nothing to ask about if the shell has nothing to save.
  if (!isSetUp || draft.has('storeProfile') || isFromServiceFile || !hasPermanentCredentials) return true;
  const otherSettings = isHost ? findOtherSettings(context, 'store') : findSettingsWithoutStore('store');
  const question = {
    en: `This host has no saved credentials. Use the credentials from ${sourceOf(fromShell)} from now on?`,
    zh: `本机没有已保存的凭证。是否从现在起使用 ${sourceOf(fromShell)} 的凭证？`,
  };
  if (otherSettings.length === 0 || (await askUnlessPlan(context, question)) === true) return true;
  const reason = needsOwnCall(otherSettings);
  draft.notTaken.push({
    en: `The credentials from ${sourceOf(fromShell)} are NOT saved: ${reason.en}.`,
    zh: `${sourceOf(fromShell)} 的凭证未被保存：${reason.zh}。`,
  });
  return false;
}

/**
 * Compares the saved server settings with the shell's environment variables, and adds a note for each difference. The note is needed
 * because environment variables never replace saved values. Returns whether the shell specifies a different server.
 */
function noteOtherSettings({ draft, given }: InitContext, of: StorePrefix, fromShell: StoreEnvironment): boolean {
  // The path of a CA file that `init` has copied always differs from the shell's, so it is not compared.
  const isCaCopied = draft.get('storeCacert') === draft.secretPath('storeCacert');
  const offered = [
    [`${of}Endpoint`, fromShell.endpoint],
    [`${of}Region`, fromShell.region],
    ['storeAccount', of === 'store' ? fromShell.account : undefined],
    ['storeCacert', of === 'store' && !isCaCopied ? fromShell.caFile && resolve(fromShell.caFile) : undefined],
  ] as const;
  const differing = offered.filter(
    ([key, value]) =>
      value !== undefined &&
      given[key] === undefined &&
      (draft.get(key) ?? value).replace(/\/$/, '') !== value.replace(/\/$/, ''),
  );
  for (const [key, value] of differing) {
    const flags = shellLine([`--${flagName(key)}`, withoutLogin(key, ANY_VALUE, value!), '--overwrite']);
    draft.notTaken.push({
      en: `The saved ${flagName(key)} is not changed, although an environment variable of this shell sets a different value. To change it, add ${flags}.`,
      zh: `已保存的 ${flagName(key)} 保持不变，尽管当前 shell 指定了另一个值。如需更改，请加上 ${flags}。`,
    });
  }
  return differing.some(([key]) => /Endpoint|Account/.test(key));
}

/** Returns a reason not to use the shell's credentials, if one can be found without contacting the store. */
function findObjection(
  { draft, environment, serviceVariables = {} }: InitContext,
  of: StorePrefix,
  { variable, path, keys, profile = 'default', isTemporary }: StoreEnvironment,
): LocalizedText | undefined {
  const fileFlag = `--${of}-credentials-file FILE`;
  // Ignore an access key that comes from the service's environment file, snapshot.env. After the access key has been rotated, that file
  // still contains the original key, which must not replace the newer saved key.
  if (variable !== undefined && serviceVariables[variable] === environment[variable]) {
    return {
      en: `remove them from snapshot.env, or pass them with ${fileFlag} --overwrite`,
      zh: `请把它们从 snapshot.env 中删除，或用 ${fileFlag} --overwrite 给出`,
    };
  }
  // A credentials file can be used as it is.
  if (path !== undefined) return undefined;
  if (isTemporary) return { en: 'they are temporary', zh: '它们会过期' };
  // Credentials from a profile are saved only through an explicit flag.
  if (variable === undefined || keys === undefined) {
    return rerunWith(`${of === 'store' ? shellLine(['--store-profile', profile]) : fileFlag} --overwrite`);
  }
  // `ownFileOf` returns the saved file if `init` must not overwrite it.
  const protectedFile = ownFileOf(draft, of, keys);
  if (protectedFile === undefined) return undefined;
  return {
    en: `to change the access key, write it into ${protectedFile}, or add ${fileFlag} --overwrite`,
    zh: `如需更换密钥，请把它写入 ${protectedFile}，或加上 ${fileFlag} --overwrite`,
  };
}

/** Asks for confirmation, and tests the credentials on each store that would use them. Returns the reason not to use them, if any. */
async function tryCredentials(
  context: InitContext,
  of: StorePrefix,
  fromShell: StoreEnvironment,
): Promise<Objection | undefined> {
  const { draft, given, signal } = context;
  const { clusterName: cluster } = await draft.options();
  const savedStores = await storesUsing(draft, of);
  const question = {
    en: `The credentials from ${sourceOf(fromShell)} differ from the saved ones. Replace the saved credentials?`,
    zh: `${sourceOf(fromShell)} 的凭证与已保存的不同。是否替换已保存的凭证？`,
  };
  const otherSettings = findOtherSettings(context, of);
  const answer = (given.overwrite && otherSettings.length === 0) || (await askUnlessPlan(context, question));
  const isWanted = answer === true;
  if (!isWanted && otherSettings.length > 0) return { ...needsOwnCall(otherSettings), isDeclined: answer === false };
  // If the saved credentials no longer work, `init` proposes the new ones in its plan, and the user confirms them like any change.
  if (!isWanted && !isEtcdOpsError(await findBackups(savedStores[0]!, cluster))) return rerunWith('--overwrite');
  const trialDraft = draft.copy();
  takeCredentials(trialDraft, of, fromShell);
  for (const [index, offered] of (await storesUsing(trialDraft, of)).entries()) {
    // Only an etcd host writes to the off-site copy. A workstation does not.
    const isWritten = (of === 'store' && index === 0) || draft.earlier.has('standby');
    const lost = await findLostAccess(savedStores[index]!, offered, {
      cluster,
      mayWrite: isWritten && isWanted && !given.plan,
      signal,
    });
    if (lost !== undefined) return lost;
  }
  return undefined;
}

/** Returns undefined if the question cannot be asked. */
async function askUnlessPlan({ given, ask }: InitContext, question: LocalizedText): Promise<boolean | undefined> {
  return given.plan ? undefined : await ask.yesOrNo(question, false);
}

/** Returns the stores that use these credentials. An off-site copy without its own credentials may use those of the primary store. */
async function storesUsing(draft: SettingsDraft, of: StorePrefix): Promise<StoreSpec[]> {
  const options = await draft.options();
  const offsiteStore = offsiteSpec(options)?.store;
  if (of === 'offsite') return [offsiteStore!];
  const isShared =
    offsiteStore !== undefined &&
    offsiteStore.provider !== 'Local' &&
    offsiteStore.credentials !== undefined &&
    !draft.has('offsiteCredentialsFile');
  return [storeSpec(options), ...(isShared ? [offsiteStore] : [])];
}

function rerunWith(flags: string): LocalizedText {
  return { en: `to use them, run init again with ${flags}`, zh: `如需改用它们，请带上 ${flags} 再次运行 init` };
}

export function needsOwnCall(settings: readonly string[]): LocalizedText {
  return {
    en: `this command also sets ${settings.join(', ')}. To save the values from this shell, run init again with --overwrite and no other setting`,
    zh: `本次调用还指定了 ${settings.join('、')}；如需改用它们，请带上 --overwrite 再次运行 init，且不指定其他设置`,
  };
}
