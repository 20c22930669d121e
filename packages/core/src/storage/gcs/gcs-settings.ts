import { createPrivateKey } from 'node:crypto';
import { readdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';
import { tryParseJson } from '../../base/lenient-json.ts';
import {
  BASE64_REMEDY,
  readCredentialFile,
  requireDecodedValues,
  unreadableCredentials,
} from '../common/credential-files.ts';
import { credentialValue } from '../common/credential-value.ts';
import type { Environment } from '../common/proxy-environment.ts';
import type { SpecOf } from '../common/store-spec.ts';

export type GcsSpec = SpecOf<'GCS'>;

/** The fields that each type of Google's credential files needs. Sources: AIP-4112, AIP-4113 and AIP-4117. */
const FIELDS_OF_TYPE = {
  external_account: ['audience', 'subject_token_type', 'token_url', 'credential_source'],
  service_account: ['client_email', 'private_key'],
  authorized_user: ['client_id', 'client_secret', 'refresh_token'],
};

export interface GoogleCredential extends Record<string, unknown> {
  type: keyof typeof FIELDS_OF_TYPE;
}

/**
 * The identity for requests to Google. `sdk` lets the auth library find it: first in the file that `gcloud auth application-default login`
 * writes, and then from the metadata server.
 */
export type GcsIdentity = GoogleCredential | 'sdk' | 'anonymous';

export interface GcsSettings {
  /** The origin of the JSON API. */
  endpoint: string;
  identity: GcsIdentity;
}

/** The file names in a Gardener secret (gcs_snapstore.go of etcd-backup-restore): workload identity first, then a service account key. */
const GARDENER_FILES = ['credentialsConfig', 'serviceaccount.json'];
const ENDPOINT_FILE = 'storageAPIEndpoint';
const REMEDY = {
  en: 'Provide a workload identity configuration or a service account key, as created by gcloud. See docs/operations/gcs.md.',
  zh: '请提供由 gcloud 生成的工作负载身份配置或服务账号密钥；参见 docs/zh/operations/gcs.md。',
};

/** Reads the settings at each call, so that credentials can be rotated. The identity stays the same object until its file changes. */
export class GcsSettingsSource {
  readonly #spec: GcsSpec;
  readonly #environment: Environment;
  #cached: { text: string; credential: GoogleCredential } | undefined;

  constructor(spec: GcsSpec, environment: Environment) {
    this.#spec = spec;
    this.#environment = environment;
  }

  /** @throws EtcdOpsError STORE_CREDENTIALS, CONFIG_INVALID. The messages never contain a secret. */
  async read(): Promise<GcsSettings> {
    const { directory, file, profile } = this.#spec.credentials ?? {};
    if (profile !== undefined) {
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: {
          en: 'Google Cloud has no profiles, so a credentials profile cannot be used',
          zh: 'Google Cloud 没有 profile',
        },
        remedy: (say) => ({
          en: `Use ${say.option('store-credentials-file')}, or sign in with \`gcloud auth application-default login\`.`,
          zh: '请使用 --store-credentials-file，或用 `gcloud auth application-default login` 登录。',
        }),
      });
    }
    const location = directory ?? file ?? this.#environment['GOOGLE_APPLICATION_CREDENTIALS'];
    const path = location === undefined ? undefined : await findCredentialFile(location);
    // A configured endpoint comes first, then the file next to the credentials, and then STORAGE_EMULATOR_HOST.
    const endpoint = originOf(
      this.#spec.endpoint ??
        (await readEndpointFile(path)) ??
        emulatorOf(this.#environment) ??
        'storage.googleapis.com',
    );
    // Google always uses TLS, so a plain HTTP endpoint must be an emulator. An emulator needs no token, and a token must not be sent
    // unencrypted.
    if (endpoint.startsWith('http:')) return { endpoint, identity: 'anonymous' };
    if (path === undefined) return { endpoint, identity: 'sdk' };
    const text = await readCredentialFile(path);
    if (this.#cached?.text !== text) this.#cached = { text, credential: parseCredential(path, text) };
    return { endpoint, identity: this.#cached.credential };
  }
}

/** Returns the path itself if it is a file. In a folder, it looks for Gardener's file names, and then for a single visible JSON file. */
async function findCredentialFile(location: string): Promise<string> {
  const found = await stat(location).catch(() => undefined);
  // If the path does not exist, try to read it anyway. The read then throws an error that names the cause.
  if (found === undefined) await readCredentialFile(location);
  if (found?.isDirectory() !== true) return location;
  const names = await readdir(location).catch((error: unknown) => {
    throw unreadableCredentials(error, location);
  });
  const jsonNames = names.filter((name) => /^[^.].*\.json$/.test(name));
  const name =
    GARDENER_FILES.find((known) => names.includes(known)) ?? (jsonNames.length === 1 ? jsonNames[0] : undefined);
  if (name !== undefined) return join(location, name);
  throw credentialsError(
    `${location} contains neither ${GARDENER_FILES.join(' nor ')}. It has ${jsonNames.length} other JSON files instead of exactly one, so the credentials file cannot be identified`,
  );
}

/** Reads the endpoint from the file that a Gardener secret may have next to the credentials. */
async function readEndpointFile(credentialFile: string | undefined): Promise<string | undefined> {
  if (credentialFile === undefined) return undefined;
  const path = join(dirname(credentialFile), ENDPOINT_FILE);
  if ((await stat(path).catch(() => undefined)) === undefined) return undefined;
  const endpoint = credentialValue(ENDPOINT_FILE, await readCredentialFile(path));
  requireDecodedValues(path, { [ENDPOINT_FILE]: endpoint });
  return endpoint || undefined;
}

/** Reads STORAGE_EMULATOR_HOST. As in Google's libraries, a value without a scheme means plain HTTP. */
function emulatorOf(environment: Environment): string | undefined {
  const host = environment['STORAGE_EMULATOR_HOST']?.trim();
  return host === undefined || host.includes('://') ? host : `http://${host}`;
}

/** Returns the origin of an endpoint. Gardener and Google's Go library include the API path `/storage/v1/` in the endpoint. */
function originOf(text: string): string {
  const url = URL.parse(text.includes('://') ? text : `https://${text}`);
  if (url !== null && /^https?:$/.test(url.protocol) && /^(?:\/storage\/v1)?\/?$/.test(url.pathname)) return url.origin;
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `The endpoint in ${ENDPOINT_FILE} or STORAGE_EMULATOR_HOST is not a valid Cloud Storage URL`,
      zh: `${ENDPOINT_FILE} 或 STORAGE_EMULATOR_HOST 中的 endpoint 不是 Cloud Storage 的地址`,
    },
    remedy: {
      en: 'Write the endpoint as a URL, such as https://storage.googleapis.com.',
      zh: '请写成 https://storage.googleapis.com。',
    },
  });
}

/** Parses a credentials file. The errors of the parsers are dropped, because they would quote secrets from the file. */
function parseCredential(path: string, text: string): GoogleCredential {
  const credential = parseObject(text);
  if (credential === undefined) {
    throw new EtcdOpsError('STORE_CREDENTIALS', {
      message: `The credentials file ${path} is not a JSON object`,
      remedy: { en: `${REMEDY.en} ${BASE64_REMEDY.en}`, zh: REMEDY.zh + BASE64_REMEDY.zh },
    });
  }
  requireDecodedValues(path, credential);
  const type = Object.keys(FIELDS_OF_TYPE).find((known) => known === credential['type']) as
    | GoogleCredential['type']
    | undefined;
  if (type === undefined) {
    throw credentialsError(
      `The type of the credentials file ${path} is not one of ${Object.keys(FIELDS_OF_TYPE).join(', ')}`,
    );
  }
  const missing = FIELDS_OF_TYPE[type].filter((name) => (credential[name] ?? '') === '');
  if (missing.length > 0) throw credentialsError(`The credentials file ${path} is missing ${missing.join(' and ')}`);
  try {
    if (type === 'service_account') createPrivateKey(String(credential['private_key']));
  } catch {
    throw credentialsError(`The private_key in ${path} is not a PEM-encoded key`);
  }
  return { ...credential, type };
}

function parseObject(text: string): Record<string, unknown> | undefined {
  const parsed = tryParseJson(text);
  return typeof parsed === 'object' && parsed !== null ? (parsed as Record<string, unknown>) : undefined;
}

function credentialsError(message: string): EtcdOpsError {
  return new EtcdOpsError('STORE_CREDENTIALS', { message, remedy: REMEDY });
}
