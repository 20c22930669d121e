import { readdir } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';
import { plainValue } from '../../base/plain-value.ts';
import {
  BASE64_REMEDY,
  CredentialFiles,
  type CredentialLocation,
  type CredentialValues,
} from '../common/credential-files.ts';
import type { Environment } from '../common/proxy-environment.ts';
import type { SpecOf } from '../common/store-spec.ts';

const JSON_REMEDY = {
  en: 'The file must contain one JSON object, such as {"storageAccount": "...", "storageKey": "..."}. docs/operations/azure.md lists the other fields.',
  zh: '文件内容应为一个 JSON 对象，如 {"storageAccount": "...", "storageKey": "..."}。其他字段见 docs/zh/operations/azure.md。',
};

export type AzureSpec = SpecOf<'ABS'>;

export type AzureIdentity =
  /** A Kubernetes service account token, which Microsoft Entra exchanges for an access token. */
  | { kind: 'workload'; tenantId: string; clientId: string; tokenFile: string; authorityHost: string | undefined }
  | { kind: 'key'; account: string; key: string }
  | { kind: 'sas'; token: string }
  /** The SDK's default credential chain: a service principal in the environment, the machine's managed identity, or `az login`. */
  | { kind: 'sdk' };

export interface AzureSettings {
  /** The URL of the storage account, without a trailing slash. */
  endpoint: string;
  identity: AzureIdentity;
}

/** Maps the name of each credential file to the equivalent environment variable of the Azure CLI or the workload identity webhook. */
export const VARIABLES = {
  storageAccount: 'AZURE_STORAGE_ACCOUNT',
  storageKey: 'AZURE_STORAGE_KEY',
  sasToken: 'AZURE_STORAGE_SAS_TOKEN',
  connectionString: 'AZURE_STORAGE_CONNECTION_STRING',
  endpoint: 'AZURE_STORAGE_SERVICE_ENDPOINT',
  tenantID: 'AZURE_TENANT_ID',
  clientID: 'AZURE_CLIENT_ID',
  tokenPath: 'AZURE_FEDERATED_TOKEN_FILE',
};

/** Reads the settings again at each call, so that credentials can be rotated without a restart. */
export class AzureSettingsSource {
  readonly #spec: AzureSpec;
  readonly #environment: Environment;
  #files: Promise<CredentialFiles | undefined> | undefined;

  constructor(spec: AzureSpec, environment: Environment) {
    this.#spec = spec;
    this.#environment = environment;
  }

  /** @throws EtcdOpsError STORE_CREDENTIALS, CONFIG_INVALID. The messages never contain a secret. */
  async read(): Promise<AzureSettings> {
    const spec = this.#spec;
    const files = await (this.#files ??= credentialFiles(credentialSource(spec, this.#environment)));
    const ofFiles = files === undefined ? {} : await valuesOfFiles(files);
    // If the store's configuration specifies credentials, do not fill in missing values from the environment. Otherwise anyone who can
    // write the credential files could use the identity of this process.
    const hasOwnCredentials = spec.credentials !== undefined;
    const allowedVariables = hasOwnCredentials ? { storageAccount: VARIABLES.storageAccount } : VARIABLES;
    const values = { ...valuesOfVariables(allowedVariables, this.#environment), ...ofFiles };
    // Where the values came from, for error messages.
    const sourceName =
      files === undefined ? 'the environment' : hasOwnCredentials ? files.path : `${files.path} or the environment`;
    if (hasOwnCredentials && !['tokenPath', 'storageKey', 'sasToken'].some((name) => name in values)) {
      throw credentialsError(`No storageKey, sasToken, connectionString or token was found in ${sourceName}`);
    }
    const { endpoint, account } = findEndpoint(spec, values, sourceName);
    const identity = this.#identityOf(values, account, sourceName);
    if (endpoint.startsWith('http:') && (identity.kind === 'workload' || identity.kind === 'sdk')) {
      throw credentialsError(
        `There is neither an account key nor a SAS token in ${sourceName}, and an access token is never sent to ${endpoint} without TLS`,
      );
    }
    return { endpoint, identity };
  }

  /** Chooses the first complete identity: a workload identity, an account key, a SAS token, or else the SDK's default chain. */
  #identityOf(values: CredentialValues, account: string | undefined, sourceName: string): AzureIdentity {
    const { tenantID, clientID, tokenPath, storageKey, sasToken } = values;
    if (tokenPath !== undefined && tenantID !== undefined && clientID !== undefined) {
      const authorityHost = this.#environment['AZURE_AUTHORITY_HOST'];
      return { kind: 'workload', tenantId: tenantID, clientId: clientID, tokenFile: tokenPath, authorityHost };
    }
    if (storageKey !== undefined) {
      if (account === undefined) throw noAccount();
      if (!/^[A-Za-z0-9+/]+={0,2}$/.test(storageKey) || storageKey.length % 4 !== 0) {
        throw credentialsError(`The storage key in ${sourceName} is not valid base64, so it is not an account key`);
      }
      return { kind: 'key', account, key: storageKey };
    }
    if (sasToken !== undefined) {
      // The Azure portal also shows the SAS token as part of a URL.
      const token = sasToken.slice(sasToken.indexOf('?') + 1);
      if (/^[\x21-\x7e]+$/.test(token) && new URLSearchParams(token).has('sig')) return { kind: 'sas', token };
      throw credentialsError(`The SAS token in ${sourceName} is not a signed query string such as sv=...&sig=...`);
    }
    if (tokenPath !== undefined) {
      throw credentialsError(`The workload identity token in ${sourceName} also needs clientID and tenantID`);
    }
    return { kind: 'sdk' };
  }
}

/** Chooses the source of the credentials, in the order of Gardener's etcd-backup-restore (getCredentials in abs_snapstore.go). */
function credentialSource({ credentials }: AzureSpec, environment: Environment): CredentialLocation | undefined {
  if (credentials?.profile !== undefined) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: { en: 'Azure has no profiles, so a credentials profile cannot be used', zh: 'Azure 没有 profile' },
      remedy: (say) => ({
        en: `Use ${say.option('store-credentials-dir')}, or sign in with \`az login\` and specify ${say.option('store-account')}.`,
        zh: '请使用 --store-credentials-dir，或用 `az login` 登录并指定 --store-account。',
      }),
    });
  }
  const { file, directory } = credentials ?? {
    file: environment['AZURE_APPLICATION_CREDENTIALS_JSON'],
    directory: environment['AZURE_APPLICATION_CREDENTIALS'],
  };
  if (file !== undefined) return { file };
  return directory === undefined ? undefined : { directory };
}

/** Opens the credential files. A Gardener secret may hold one JSON file instead of a file for each value. */
async function credentialFiles(location: CredentialLocation | undefined): Promise<CredentialFiles | undefined> {
  if (location === undefined || 'file' in location) {
    return location && new CredentialFiles(location, { jsonRemedy: JSON_REMEDY });
  }
  // An unreadable folder is reported later, when its values are read.
  const names = await readdir(location.directory).catch((): string[] => []);
  // Use the first visible JSON file, unless the folder has a file for each value.
  const jsonName = names.includes('storageAccount')
    ? undefined
    : names.toSorted().find((name) => /^[^.].*\.json$/.test(name));
  return new CredentialFiles(jsonName === undefined ? location : { file: join(location.directory, jsonName) }, {
    jsonRemedy: JSON_REMEDY,
  });
}

async function valuesOfFiles(files: CredentialFiles): Promise<CredentialValues> {
  const all = await files.read();
  const blank = ['storageKey', 'sasToken', 'connectionString', 'token'].filter((name) => all[name] === '');
  const values = withConnectionString(Object.fromEntries(Object.entries(all).filter(([, value]) => value !== '')));
  // A file named `token` is the token of a workload identity.
  const tokenPath = values['tokenPath'] ?? (values['token'] === undefined ? undefined : join(files.path, 'token'));
  if (tokenPath !== undefined) return { ...values, tokenPath };
  // The credential files contain neither an account key nor a SAS token. The key may be empty, or the folder may be meant for another
  // provider. This must not silently fall back to the machine's identity.
  if (values['storageKey'] === undefined && values['sasToken'] === undefined) {
    if (blank.length > 0) throw credentialsError(`In ${files.path}, ${blank.join(' and ')} must not be empty`);
    // This throws if the files do not even name an account.
    if (values['endpoint'] === undefined) files.require(values, ['storageAccount']);
  }
  return values;
}

function valuesOfVariables(variables: Readonly<Record<string, string>>, environment: Environment): CredentialValues {
  const found = Object.entries(variables).flatMap(([name, variable]) => {
    const value = environment[variable];
    return value === undefined ? [] : [[name, plainValue(value)] as const];
  });
  return withConnectionString(Object.fromEntries(found));
}

/** Adds the values from a connection string, `AccountName=...;AccountKey=...`. Source: "Configure Azure Storage connection strings". */
function withConnectionString(values: CredentialValues): CredentialValues {
  const text = values['connectionString'];
  if (text === undefined) return values;
  // The value of `Name=value`, between semicolons.
  const part = (name: string): string | undefined =>
    new RegExp(`(?:^|;)\\s*${name}=([^;]+)`, 'i').exec(text)?.[1]?.trim();
  const suffix = part('EndpointSuffix');
  const parts = {
    storageAccount: part('AccountName'),
    storageKey: part('AccountKey'),
    sasToken: part('SharedAccessSignature'),
    endpoint: part('BlobEndpoint'),
    domain: suffix === undefined ? undefined : `blob.${suffix}`,
  };
  if (parts.storageKey === undefined && parts.sasToken === undefined) {
    throw credentialsError('The connection string has neither AccountKey nor SharedAccessSignature');
  }
  const given = Object.entries(parts).filter((entry): entry is [string, string] => entry[1] !== undefined);
  return { ...values, ...Object.fromEntries(given) };
}

/** Determines the storage account and its URL. The store's configuration takes precedence over values that came with the credentials. */
function findEndpoint(
  spec: AzureSpec,
  values: CredentialValues,
  sourceName: string,
): { endpoint: string; account: string | undefined } {
  const namedAccount = spec.account ?? values['storageAccount'];
  if (namedAccount !== undefined && !/^[a-z0-9]{3,24}$/.test(namedAccount)) {
    throw new EtcdOpsError('STORE_CREDENTIALS', {
      message: `The storage account in ${sourceName} must be a name of 3 to 24 lower-case letters and digits`,
      remedy: { en: `Correct the name. ${BASE64_REMEDY.en}`, zh: `请更正该名称。${BASE64_REMEDY.zh}` },
    });
  }
  // An endpoint that came with the credentials applies only to the account of those credentials.
  const isOtherAccount = spec.account !== undefined && (values['storageAccount'] ?? spec.account) !== spec.account;
  const givenEndpoint = spec.endpoint ?? (isOtherAccount ? undefined : values['endpoint']);
  if (givenEndpoint === undefined && namedAccount === undefined) throw noAccount();
  const text = givenEndpoint ?? `${namedAccount}.${values['domain'] ?? 'blob.core.windows.net'}`;
  const url = URL.parse(/^https?:\/\//i.test(text) ? text : `https://${text}`);
  if (url === null || url.search !== '' || url.username !== '') {
    throw credentialsError(
      `The endpoint or domain in ${sourceName} is not a plain URL such as https://account.blob.core.windows.net`,
    );
  }
  // The account may be in the path (`http://localhost:10000/account`) or in the host name (`account.blob.core.windows.net`).
  const accountInPath = url.pathname.split('/')[1] || undefined;
  const account =
    spec.account ?? accountInPath ?? namedAccount ?? /^([a-z0-9]+)\.(?:\w+\.)?blob\./.exec(url.hostname)?.[1];
  // An emulator does not have a separate host name for each account.
  const isEmulatorHost = url.hostname === 'localhost' || isIP(url.hostname.replaceAll(/[[\]]/g, '')) !== 0;
  const path = accountInPath ?? (isEmulatorHost ? account : undefined);
  if (isEmulatorHost && path === undefined) throw noAccount();
  return { endpoint: path === undefined ? url.origin : `${url.origin}/${path}`, account };
}

function noAccount(): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: 'The storage account of the Azure container is not known',
      zh: '无法确定该 Azure 容器所属的存储账户',
    },
    remedy: (say) => ({
      en: `Specify the storage account with ${say.option('store-account')}, AZURE_STORAGE_ACCOUNT, or a file named storageAccount next to the credentials.`,
      zh: '请指定 --store-account 或 AZURE_STORAGE_ACCOUNT，或在凭证旁放一个名为 storageAccount 的文件。',
    }),
  });
}

function credentialsError(message: string): EtcdOpsError {
  return new EtcdOpsError('STORE_CREDENTIALS', {
    message,
    remedy: {
      en: 'Provide storageAccount with storageKey or sasToken, or use a workload identity. See docs/operations/azure.md.',
      zh: '请提供 storageAccount 以及 storageKey 或 sasToken，或使用工作负载身份；参见 docs/zh/operations/azure.md。',
    },
  });
}
