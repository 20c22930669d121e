import { existsSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { decodeLines, tryParseJson, type StoreEnvironment } from '@etcd-ops/core';
import type { SettingsDraft, StorePrefix } from './settings-draft.ts';

/**
 * The credential fields that `init` copies from environment variables. A credentials file may also have other fields, such as the SSE-C
 * key, which would be lost if `init` replaced the file.
 */
const COPIED_FIELD =
  /^(?:accessKey(?:ID|Secret)|secretAccessKey|storage(?:Account|Key)|sasToken|connectionString|tenantID|clientID)$/;

/** Returns the source of the shell's credentials. If no environment variable is set, they can only come from the default AWS profile. */
export function sourceOf({ variable }: StoreEnvironment): string {
  return variable ?? '~/.aws';
}

/** Returns the file or folder of a store's credentials. */
export function credentialsPath(draft: SettingsDraft, of: StorePrefix): string | undefined {
  return draft.get(`${of}CredentialsFile`) ?? (of === 'store' ? draft.get('storeCredentialsDir') : undefined);
}

/** Saves the path of the shell's credentials file, or a copy of the access key if there is no file. */
export function takeCredentials(draft: SettingsDraft, of: StorePrefix, fromShell: StoreEnvironment): void {
  if (fromShell.path === undefined) draft.setSecret(`${of}CredentialsFile`, JSON.stringify(fromShell.keys));
  else if (of === 'store' && isFolder(fromShell.path)) draft.set('storeCredentialsDir', resolve(fromShell.path));
  else draft.set(`${of}CredentialsFile`, resolve(fromShell.path));
  draft.credentialSources.set(of, sourceOf(fromShell));
}

/** Returns whether the shell has credentials, and they are not the saved ones. */
export function hasOtherCredentials(
  draft: SettingsDraft,
  of: StorePrefix,
  { path, keys, profile }: StoreEnvironment,
): boolean {
  const saved = credentialsPath(draft, of);
  if (path !== undefined) {
    const isCopy = saved !== undefined && dirname(saved) === draft.secretsFolder && textOf(saved) === textOf(path);
    return saved !== resolve(path) && !isCopy;
  }
  if (keys === undefined) return profile !== undefined && profile !== draft.get('storeProfile');
  if (saved === undefined) return true;
  const text = textOf(saved);
  // A file that the user maintains can have several formats, so it is only searched for the values.
  return ownFileOf(draft, of, keys) === undefined
    ? !isDeepStrictEqual(tryParseJson(text), keys)
    : !Object.values(keys).every((value) => text.includes(value));
}

/**
 * Returns the path of the saved credentials if `init` must not overwrite that file. This is the case if the user maintains the file, or if
 * it has fields that are missing in `keys`.
 */
export function ownFileOf(draft: SettingsDraft, of: StorePrefix, keys: object): string | undefined {
  const saved = credentialsPath(draft, of);
  // A file outside the secrets folder is the user's own. So is the original of a copy.
  if (saved !== draft.secretPath(`${of}CredentialsFile`)) return saved;
  if (existsSync(draft.originalLink(saved))) return readlinkSync(draft.originalLink(saved));
  const fields = tryParseJson(textOf(saved) || '{}');
  const isWrittenByInit =
    fields instanceof Object && Object.keys(fields).every((name) => name in keys || COPIED_FIELD.test(name));
  return isWrittenByInit ? undefined : saved;
}

function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

/** Returns the text of a file, or of all files in a folder. */
export function textOf(path: string): string {
  try {
    const files = isFolder(path)
      ? readdirSync(path)
          .toSorted()
          .map((name) => join(path, name))
      : [path];
    return files
      .filter((file) => statSync(file).isFile())
      .map((file) => decodeLines(readFileSync(file)))
      .join('\n');
  } catch {
    // Unreadable credentials are reported later, when the store is opened.
    return '';
  }
}
