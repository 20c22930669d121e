import { readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { tryParseJson } from '../../base/lenient-json.ts';
import type { LocalizedText } from '../../base/localized-text.ts';
import { decodeLines, isUndecodable, NotTextError, readBounded, undecodableValue } from '../../base/text-file.ts';
import { credentialValue } from './credential-value.ts';
import { systemErrorCode } from './local-errors.ts';

/** The maximum size of a credential file. It has to allow for certificate bundles, which are the largest such files. */
const FILE_BYTES_MAX = 1024 * 1024;
const FILES_MAX = 100;
const ACCESS_KEY_REMEDY: LocalizedText = {
  en: 'The file must contain one JSON object, such as {"accessKeyID": "...", ...}. To use an SDK configuration file, specify --store-profile instead.',
  zh: '文件内容应为一个 JSON 对象，如 {"accessKeyID": "...", ...}。SDK 的配置文件请改用 --store-profile 读取。',
};
export const BASE64_REMEDY: LocalizedText = {
  en: 'Decode every value that was copied from a Kubernetes Secret with `base64 -d`.',
  zh: '从 Kubernetes Secret 复制的每个值都需要用 `base64 -d` 解码。',
};

/** Credential values by name, such as `accessKeyID` or `region`. The names are those that the Go etcd-ops and Gardener's tools use. */
export type CredentialValues = Readonly<Record<string, string>>;

/** The location of credentials: either a folder with one file per value, or a single file that holds all values. */
export type CredentialLocation = { directory: string } | { file: string };

interface FileFormat {
  /** The advice to show if a credential file is not a JSON object. The advice lists the fields that the provider expects. */
  jsonRemedy?: LocalizedText;
  /** Replaces the JSON parser, for a provider whose credential files have other formats too. */
  parse?: (path: string, text: string) => CredentialValues | Promise<CredentialValues>;
}

/** Reads credentials from files, and reads them again when a file changes. Keys can therefore be rotated without a restart. */
export class CredentialFiles {
  readonly #location: CredentialLocation;
  readonly #parse: NonNullable<FileFormat['parse']>;
  #cached: { version: string; values: CredentialValues } | undefined;

  constructor(location: CredentialLocation, { jsonRemedy = ACCESS_KEY_REMEDY, parse }: FileFormat = {}) {
    this.#parse = parse ?? ((path, text) => parseJson(path, text, jsonRemedy));
    this.#location = location;
  }

  /** The path to show in error messages. */
  get path(): string {
    return 'directory' in this.#location ? this.#location.directory : this.#location.file;
  }

  /** @throws EtcdOpsError STORE_CREDENTIALS when a file cannot be read. The message never contains its contents. */
  async read(): Promise<CredentialValues> {
    try {
      const paths =
        'directory' in this.#location ? await listCredentialFiles(this.#location.directory) : [this.#location.file];
      const version = await fingerprintOf(paths);
      if (this.#cached?.version !== version) {
        const values = 'directory' in this.#location ? await readFolder(paths) : await this.#readFile();
        this.#cached = { version, values };
      }
      return this.#cached.values;
    } catch (error) {
      throw unreadableCredentials(error, this.path);
    }
  }

  async #readFile(): Promise<CredentialValues> {
    const text = await readCredentialFile(this.path);
    const values = await this.#parse(this.path, text);
    // The text is checked first, so that a key which really contains U+FFFD can be written with an escape in JSON.
    if (isUndecodable(text)) requireDecodedValues(this.path, values);
    return values;
  }

  /** @throws EtcdOpsError STORE_CREDENTIALS naming the values that are missing. */
  require(values: CredentialValues, names: readonly string[]): void {
    const missing = names.filter((name) => values[name] === undefined || values[name] === '');
    // Nothing is missing, so only the characters remain to be checked.
    if (missing.length === 0) return this.#refuseNonAscii(values);
    throw new EtcdOpsError('STORE_CREDENTIALS', {
      message: `In ${this.path}, ${missing.join(' and ')} ${missing.length === 1 ? 'is' : 'are'} missing`,
      remedy: { en: `The credentials must include ${names.join(', ')}.`, zh: `其中必须包含 ${names.join('、')}。` },
    });
  }

  /** Refuses anything but printable ASCII. In an HTTP header, other characters would cause an error that looks like a network failure. */
  #refuseNonAscii(values: CredentialValues): void {
    for (const name of ['accessKeyID', 'sessionToken', 'securityToken']) {
      const code = /[^\x20-\x7e]/u.exec(values[name] ?? '')?.[0].codePointAt(0);
      if (code === undefined) continue;
      throw new EtcdOpsError('STORE_CREDENTIALS', {
        message: `In ${this.path}, ${name} contains the character U+${code.toString(16).toUpperCase().padStart(4, '0')}, which is not ASCII`,
        remedy: {
          en: 'Retype the value with an English keyboard layout. Full-width and invisible characters are easy to overlook.',
          zh: '请用英文输入法重新输入：全角字符和不可见字符看起来与普通字符无异。',
        },
      });
    }
  }
}

/**
 * Returns the text of a file, whose values the caller checks with `requireDecodedValues`.
 * @throws EtcdOpsError STORE_CREDENTIALS when the file cannot be read. The message never contains its contents.
 */
export async function readCredentialFile(path: string): Promise<string> {
  try {
    if ((await stat(path)).size > FILE_BYTES_MAX) {
      throw new EtcdOpsError('STORE_CREDENTIALS', { message: `${path} is too large for a credentials file` });
    }
    return decodeLines(await readBounded(path, FILE_BYTES_MAX));
  } catch (error) {
    throw unreadableCredentials(error, path);
  }
}

/** @throws EtcdOpsError STORE_CREDENTIALS naming the first field that is undecodable. */
export function requireDecodedValues(path: string, values: object): void {
  for (const [name, value] of Object.entries(values)) {
    const text = typeof value === 'object' ? JSON.stringify(value) : String(value);
    // A bundle of certificates has comments, whereas a secret may begin with `#`.
    if (!isUndecodable(name + (name === 'trustedCaCert' ? text.replaceAll(/^#[^\n]*/gm, '') : text))) continue;
    throw undecodableValue(path, name, 'STORE_CREDENTIALS');
  }
}

/** Converts a file error to STORE_CREDENTIALS. */
export function unreadableCredentials(error: unknown, path: string): EtcdOpsError {
  if (isEtcdOpsError(error)) return error;
  if (error instanceof NotTextError) return error.inFile(path, 'STORE_CREDENTIALS');
  return new EtcdOpsError('STORE_CREDENTIALS', {
    message: `The credentials of the store cannot be read from ${pathOf(error) ?? path}${codeSuffix(error)}`,
    remedy: {
      en: 'Specify an existing folder or file that this user has permission to read.',
      zh: '请指定一个存在且当前用户可读的目录或文件。',
    },
  });
}

/** Matches the name of a file that holds one setting, such as `s3ForcePathStyle`. Other files in the credentials folder are ignored. */
const VALUE_NAME = /^([A-Za-z][A-Za-z0-9]{0,63})(?:\.txt|\.TXT)?$/;

/** Lists the credential files of a folder. It skips the hidden folders (`..data`) of a mounted Kubernetes Secret. */
async function listCredentialFiles(directory: string): Promise<string[]> {
  const names = (await readdir(directory)).filter((name) => VALUE_NAME.test(name)).toSorted();
  return names.slice(0, FILES_MAX).map((name) => join(directory, name));
}

/** Returns a string that changes whenever a file is replaced. It follows links, because Kubernetes updates a Secret by switching one. */
async function fingerprintOf(paths: readonly string[]): Promise<string> {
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
    values[name] = credentialValue(name, await readCredentialFile(path));
    requireDecodedValues(path, { [name]: values[name] });
  }
  return values;
}

/**
 * Parses a JSON credentials file. Numbers and booleans are converted to text, and nested values are ignored. The parser's own error is
 * dropped, because it would quote secrets from the file.
 */
function parseJson(path: string, text: string, remedy: LocalizedText): CredentialValues {
  const parsed = tryParseJson(text);
  if (parsed === undefined) throw notJson(path, 'not JSON', remedy);
  if (typeof parsed !== 'object' || parsed === null) throw notJson(path, 'not a JSON object', remedy);
  const values: Record<string, string> = {};
  for (const [name, value] of Object.entries(parsed)) {
    if (['string', 'number', 'boolean'].includes(typeof value)) values[name] = credentialValue(name, String(value));
  }
  return values;
}

function notJson(path: string, what: string, remedy: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('STORE_CREDENTIALS', { message: `The credentials file ${path} is ${what}`, remedy });
}

/** Returns the path in a system error, if any. It identifies the file when only one file of a folder is unreadable. */
function pathOf(error: unknown): string | undefined {
  return error instanceof Error && 'path' in error && typeof error.path === 'string' ? error.path : undefined;
}

function codeSuffix(error: unknown): string {
  const code = systemErrorCode(error);
  return code === '' ? '' : ` (${code})`;
}
