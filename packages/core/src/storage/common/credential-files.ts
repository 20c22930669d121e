import { readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { tryParseJson } from '../../base/lenient-json.ts';
import type { LocalizedText } from '../../base/localized-text.ts';
import { decodeLines, NotTextError, readBounded, TEXT_REMEDY } from '../../base/text-file.ts';
import { credentialValue, withoutBase64 } from './credential-value.ts';
import { systemErrorCode } from './local-errors.ts';

/** Maximum file size. The largest files among credentials are certificate bundles. */
const FILE_BYTES_MAX = 1024 * 1024;
const FILES_MAX = 100;
const ACCESS_KEY_REMEDY: LocalizedText = {
  en: 'Write one object, as {"accessKeyID": "...", ...}. A configuration of the SDK is read with --store-profile instead.',
  zh: '请写成一个对象，如 {"accessKeyID": "...", ...}。SDK 的配置文件请改用 --store-profile 读取。',
};

/** Values under the names used by the Go etcd-ops and gardener's tools: `accessKeyID`, `region`, ... */
export type CredentialValues = Readonly<Record<string, string>>;

/** A folder with one file per value, or one file with all. */
export type CredentialPlace = { directory: string } | { file: string };

interface FileFormat {
  /** Shows the provider's fields to someone whose file is no JSON object. */
  jsonRemedy?: LocalizedText;
  /** Replaces the reader of JSON, for a provider whose files have further forms. */
  parse?: (path: string, text: string) => CredentialValues | Promise<CredentialValues>;
}

/** Reads credentials from files, and again when one of them has changed, so that rotating keys needs no restart. */
export class CredentialFiles {
  readonly #place: CredentialPlace;
  readonly #parse: NonNullable<FileFormat['parse']>;
  #known: { version: string; values: CredentialValues } | undefined;

  constructor(place: CredentialPlace, { jsonRemedy = ACCESS_KEY_REMEDY, parse }: FileFormat = {}) {
    this.#parse = parse ?? ((path, text) => parseJson(path, text, jsonRemedy));
    this.#place = place;
  }

  /** Path for messages. */
  get path(): string {
    return 'directory' in this.#place ? this.#place.directory : this.#place.file;
  }

  /** @throws EtcdOpsError STORE_CREDENTIALS when a file cannot be read. The message never contains its contents. */
  async read(): Promise<CredentialValues> {
    try {
      const paths = 'directory' in this.#place ? await listCredentialFiles(this.#place.directory) : [this.#place.file];
      const version = await versionOf(paths);
      if (this.#known?.version !== version) {
        const values =
          'directory' in this.#place
            ? await readFolder(paths)
            : await this.#parse(this.path, await readText(paths[0]!));
        this.#known = { version, values: withoutBase64(values) };
      }
      return this.#known.values;
    } catch (error) {
      throw unreadable(error, this.path);
    }
  }

  /** @throws EtcdOpsError STORE_CREDENTIALS naming the values that are missing. */
  require(values: CredentialValues, names: readonly string[]): void {
    const missing = names.filter((name) => values[name] === undefined || values[name] === '');
    if (missing.length === 0) return this.#refuseNonAscii(values);
    throw new EtcdOpsError('STORE_CREDENTIALS', {
      message: `In ${this.path}, ${missing.join(' and ')} ${missing.length === 1 ? 'is' : 'are'} missing`,
      remedy: { en: `It must hold ${names.join(', ')}.`, zh: `其中必须包含 ${names.join('、')}。` },
    });
  }

  /**
   * Refuses credentials that are not printable ASCII. They go into an HTTP header, where such a character would look like a network
   * failure.
   */
  #refuseNonAscii(values: CredentialValues): void {
    for (const name of ['accessKeyID', 'sessionToken', 'securityToken']) {
      const code = /[^\x20-\x7e]/u.exec(values[name] ?? '')?.[0].codePointAt(0);
      if (code === undefined) continue;
      throw new EtcdOpsError('STORE_CREDENTIALS', {
        message: `In ${this.path}, ${name} holds the character U+${code.toString(16).toUpperCase().padStart(4, '0')}, which is not ASCII`,
        remedy: {
          en: 'Type it again with an English keyboard: full-width and invisible characters look like plain ones.',
          zh: '请用英文输入法重新输入：全角字符和不可见字符看起来与普通字符无异。',
        },
      });
    }
  }
}

/** @throws EtcdOpsError STORE_CREDENTIALS when the file cannot be read. The message never contains its contents. */
export async function readCredentialFile(path: string): Promise<string> {
  try {
    return await readText(path);
  } catch (error) {
    throw unreadable(error, path);
  }
}

function unreadable(error: unknown, path: string): EtcdOpsError {
  if (isEtcdOpsError(error)) return error;
  return new EtcdOpsError('STORE_CREDENTIALS', {
    message: `The credentials of the store cannot be read from ${pathOf(error) ?? path}${codeOf(error)}`,
    remedy: {
      en: 'Name an existing folder or file that this user may read.',
      zh: '请指定一个存在且当前用户可读的目录或文件。',
    },
  });
}

/** File names that are value names, such as `s3ForcePathStyle`. Other files in the folder are ignored. */
const VALUE_NAME = /^([A-Za-z][A-Za-z0-9]{0,63})(?:\.txt|\.TXT)?$/;

/** Mounted Kubernetes secrets also contain hidden folders (`..data`). */
async function listCredentialFiles(directory: string): Promise<string[]> {
  const names = (await readdir(directory)).filter((name) => VALUE_NAME.test(name)).toSorted();
  return names.slice(0, FILES_MAX).map((name) => join(directory, name));
}

/** Returns a version that changes whenever a file is replaced, even behind a symbolic link, as Kubernetes replaces secrets. */
async function versionOf(paths: readonly string[]): Promise<string> {
  const facts = await Promise.all(
    paths.map(async (path) => {
      const { ino, mtimeNs, size } = await stat(path, { bigint: true });
      return `${path}:${ino}:${mtimeNs}:${size}`;
    }),
  );
  return facts.join('\n');
}

async function readFolder(paths: readonly string[]): Promise<CredentialValues> {
  const values: Record<string, string> = {};
  for (const path of paths) {
    const found = await stat(path);
    if (!found.isFile() || found.size > FILE_BYTES_MAX) continue;
    const name = VALUE_NAME.exec(basename(path))![1]!;
    values[name] = credentialValue(name, await readText(path));
  }
  return values;
}

async function readText(path: string): Promise<string> {
  if ((await stat(path)).size > FILE_BYTES_MAX) {
    throw new EtcdOpsError('STORE_CREDENTIALS', { message: `${path} is too large for a credential` });
  }
  try {
    return decodeLines(await readBounded(path, FILE_BYTES_MAX));
  } catch (error) {
    if (!(error instanceof NotTextError)) throw error;
    throw new EtcdOpsError('STORE_CREDENTIALS', {
      message: `The credential ${path}, line ${error.line}: ${error.message}`,
      remedy: TEXT_REMEDY,
    });
  }
}

/**
 * Numbers and booleans are converted to text; nested values are ignored. The parser's own error is dropped, because it would quote the
 * file.
 */
function parseJson(path: string, text: string, remedy: LocalizedText): CredentialValues {
  const parsed = tryParseJson(text);
  if (parsed === undefined) throw notJson(path, 'not JSON', remedy);
  if (typeof parsed !== 'object' || parsed === null) throw notJson(path, 'no JSON object', remedy);
  const values: Record<string, string> = {};
  for (const [name, value] of Object.entries(parsed)) {
    if (['string', 'number', 'boolean'].includes(typeof value)) values[name] = credentialValue(name, String(value));
  }
  return values;
}

function notJson(path: string, what: string, remedy: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('STORE_CREDENTIALS', { message: `The credentials file ${path} is ${what}`, remedy });
}

/** Returns the path from the system's error if it has one: in a folder, a single file may be unreadable for this user. */
function pathOf(error: unknown): string | undefined {
  return error instanceof Error && 'path' in error && typeof error.path === 'string' ? error.path : undefined;
}

function codeOf(error: unknown): string {
  const code = systemErrorCode(error);
  return code === '' ? '' : ` (${code})`;
}
