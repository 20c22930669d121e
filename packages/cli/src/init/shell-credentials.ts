import { existsSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { decodeLines, tryParseJson, type StoreEnvironment } from '@etcd-ops/core';
import type { SettingsDraft, StorePrefix } from './settings-draft.ts';

/** The fields that `init` copies from variables. Any other, such as the key of SSE-C, would be lost with its file. */
const COPIED_FIELD =
  /^(?:accessKey(?:ID|Secret)|secretAccessKey|storage(?:Account|Key)|sasToken|connectionString|tenantID|clientID)$/;

/** Names the source of the shell's credentials. Without a variable, only Amazon's default profile gives any. */
export function sourceOf({ variable }: StoreEnvironment): string {
  return variable ?? '~/.aws';
}

/** Returns the file or folder of a store's credentials. */
export function credentialsPath(draft: SettingsDraft, of: StorePrefix): string | undefined {
  return draft.get(`${of}CredentialsFile`) ?? (of === 'store' ? draft.get('storeCredentialsDir') : undefined);
}

/** Saves the path that the shell names, or else a copy of its keys. */
export function takeCredentials(draft: SettingsDraft, of: StorePrefix, found: StoreEnvironment): void {
  if (found.path === undefined) draft.setSecret(`${of}CredentialsFile`, JSON.stringify(found.keys));
  else if (of === 'store' && isFolder(found.path)) draft.set('storeCredentialsDir', resolve(found.path));
  else draft.set(`${of}CredentialsFile`, resolve(found.path));
  draft.credentialSources.set(of, sourceOf(found));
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
  // A file of the user may have any of several forms.
  return ownFileOf(draft, of, keys) === undefined
    ? !isDeepStrictEqual(tryParseJson(text), keys)
    : !Object.values(keys).every((value) => text.includes(value));
}

/** Returns the saved file or folder if the user maintains it, or if it holds more than `keys` would put there. */
export function ownFileOf(draft: SettingsDraft, of: StorePrefix, keys: object): string | undefined {
  const saved = credentialsPath(draft, of);
  if (saved !== draft.secretPath(`${of}CredentialsFile`)) return saved;
  if (existsSync(draft.originalLink(saved))) return readlinkSync(draft.originalLink(saved));
  const fields = tryParseJson(textOf(saved) || '{}');
  const isCopied =
    fields instanceof Object && Object.keys(fields).every((name) => name in keys || COPIED_FIELD.test(name));
  return isCopied ? undefined : saved;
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
    // The store explains credentials that cannot be read.
    return '';
  }
}
