import { isDeepStrictEqual } from 'node:util';
import { credentialsVariable } from './common/credentials-env.ts';
import type { Environment } from './common/proxy-environment.ts';
import type { RemoteProviderName } from './providers/providers.ts';

/**
 * The store settings found in a user's environment variables and home directory (such as ~/.aws). A system service cannot read either
 * source, so the values have to be copied into the service's configuration.
 */
export interface StoreEnvironment {
  endpoint?: string | undefined;
  region?: string | undefined;
  account?: string | undefined;
  profile?: string | undefined;
  caFile?: string | undefined;
  /** The environment variable that contains or points to the credentials. */
  variable?: string | undefined;
  /** A file or folder of credentials. */
  path?: string | undefined;
  /** The access key, by the field names of a credentials file: `accessKeyID`, `secretAccessKey`. */
  keys?: Record<string, string> | undefined;
  /** The access key comes with a session token, so it will expire. */
  isTemporary: boolean;
}

/** The field names of the access key id and secret in a credentials file. For Google, the whole file is the key. */
export const KEY_NAMES = {
  S3: ['accessKeyID', 'secretAccessKey'],
  OSS: ['accessKeyID', 'accessKeySecret'],
  ABS: ['storageAccount', 'storageKey'],
  GCS: undefined,
} as const satisfies Record<RemoteProviderName, readonly [string, string] | undefined>;

type Reader = (environment: Environment, profile: string | undefined) => Promise<StoreEnvironment>;

const READERS: Record<RemoteProviderName, Reader> = {
  S3: async (environment, namedProfile) => {
    const { configuredCaFile, configuredKeys, configuredAddress } = await import('./s3/s3-configured.ts');
    const [id, secret, token] = await configuredKeys(environment, namedProfile);
    return {
      ...(await configuredAddress(environment, namedProfile)),
      profile: environment['AWS_PROFILE'],
      caFile: await configuredCaFile(environment),
      path:
        namedProfile === undefined
          ? (environment['AWS_APPLICATION_CREDENTIALS'] ?? environment['AWS_APPLICATION_CREDENTIALS_JSON'])
          : undefined,
      keys: id && secret ? { accessKeyID: id, secretAccessKey: secret } : undefined,
      isTemporary: token !== undefined,
    };
  },
  OSS: async (environment, namedProfile) => {
    const { KEY_VARIABLES } = await import('./oss/oss-credentials-env.ts');
    const address = {
      endpoint: environment['OSS_ENDPOINT'],
      region: environment['OSS_REGION'] ?? environment['ALIBABA_CLOUD_REGION_ID'],
    };
    if (namedProfile !== undefined) return { ...address, isTemporary: false };
    // Use the first set of variables whose access key id is set.
    const [id, secret, token] =
      KEY_VARIABLES.find(([name]) => name in environment)?.map((name) => environment[name]) ?? [];
    return {
      ...address,
      profile: environment['ALIBABA_CLOUD_PROFILE'],
      path: environment['ALICLOUD_APPLICATION_CREDENTIALS'] ?? environment['ALICLOUD_APPLICATION_CREDENTIALS_JSON'],
      keys: id && secret ? { accessKeyID: id, accessKeySecret: secret } : undefined,
      isTemporary: token !== undefined,
    };
  },
  ABS: async (environment) => {
    const { VARIABLES } = await import('./azure/azure-settings.ts');
    const setFields = Object.entries(VARIABLES).filter(([, variable]) => variable in environment);
    const keys = Object.fromEntries(setFields.map(([name, variable]) => [name, environment[variable]!]));
    return {
      account: keys['storageAccount'],
      endpoint: keys['endpoint'],
      path: environment['AZURE_APPLICATION_CREDENTIALS_JSON'] ?? environment['AZURE_APPLICATION_CREDENTIALS'],
      keys: ['storageKey', 'sasToken', 'connectionString'].some((name) => name in keys) ? keys : undefined,
      isTemporary: false,
    };
  },
  GCS: async (environment) => ({ path: environment['GOOGLE_APPLICATION_CREDENTIALS'], isTemporary: false }),
};

/**
 * Collects a provider's settings from the user's environment variables and files, without contacting a server. `profile` is the profile
 * that the user has specified.
 */
export async function readStoreEnvironment(
  provider: RemoteProviderName,
  environment: Environment,
  profile?: string,
): Promise<StoreEnvironment> {
  const setVariables = Object.entries(environment).filter(([, value = '']) => value.trim() !== '');
  const variable = profile === undefined ? credentialsVariable(provider, environment) : undefined;
  return { ...(await READERS[provider](Object.fromEntries(setVariables), profile)), variable };
}

/**
 * Returns the values of the profile that AWS_PROFILE selects in an S3 credentials file. Returns undefined if AWS_PROFILE makes no
 * difference to the result.
 * @throws EtcdOpsError STORE_CREDENTIALS
 */
export async function readSelectedProfile(file: string, environment: Environment): Promise<object | undefined> {
  const { s3CredentialFiles } = await import('./s3/s3-credential-file.ts');
  const selected = await s3CredentialFiles({ file }, environment).read();
  const withoutProfile = await s3CredentialFiles({ file }, {})
    .read()
    .catch(() => undefined);
  return isDeepStrictEqual(selected, withoutProfile) ? undefined : selected;
}
