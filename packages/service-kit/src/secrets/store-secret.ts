import { EtcdOpsError } from '@etcd-ops/core';

/** The values of a Secret, by key. */
export type SecretValues = ReadonlyMap<string, Buffer>;

interface StoreKeys {
  /** The files of the credentials directory. Each file name maps to the keys of a Secret from which the file's content may be taken. */
  files: Readonly<Record<string, readonly string[]>>;
  /** At least one of these files is required, because without credentials a store adapter may fall back to the pod's own identity. */
  signsWith: readonly string[];
}

const GOOGLE_KEY = 'serviceaccount.json';
const GOOGLE_FIELDS = ['type', 'project_id', 'private_key_id', 'private_key', 'client_email', 'universe_domain'];

/**
 * The keys that each storage provider may take from a Secret. Other keys are not allowed, because they could be abused. For example,
 * `tokenPath` would make the service read any file in its pod, and Google's configuration for an external account can even run a command.
 */
const STORE_KEYS: Readonly<Record<string, StoreKeys>> = {
  S3: {
    files: {
      accessKeyID: ['AWS_ACCESS_KEY_ID', 'ACCESS_KEY_ID'],
      secretAccessKey: ['AWS_SECRET_ACCESS_KEY', 'ACCESS_SECRET_KEY'],
      sessionToken: ['AWS_SESSION_TOKEN'],
      trustedCaCert: ['ca.crt'],
      region: [],
      endpoint: [],
      s3ForcePathStyle: [],
      sseCustomerKey: [],
      sseCustomerAlgorithm: [],
    },
    signsWith: ['secretAccessKey'],
  },
  OSS: {
    files: {
      accessKeyID: ['ALIBABA_CLOUD_ACCESS_KEY_ID'],
      // `secretAccessKey` is accepted too, because the Helm chart uses that key for every provider.
      accessKeySecret: ['ALIBABA_CLOUD_ACCESS_KEY_SECRET', 'secretAccessKey'],
      securityToken: [],
      region: [],
      storageEndpoint: [],
    },
    signsWith: ['accessKeySecret'],
  },
  ABS: {
    files: {
      storageAccount: ['AZURE_STORAGE_ACCOUNT'],
      storageKey: ['AZURE_STORAGE_KEY'],
      sasToken: ['AZURE_STORAGE_SAS_TOKEN'],
      connectionString: ['AZURE_STORAGE_CONNECTION_STRING'],
      domain: [],
    },
    signsWith: ['storageKey', 'sasToken', 'connectionString'],
  },
  GCS: { files: { [GOOGLE_KEY]: ['credentials.json', 'key.json'] }, signsWith: [GOOGLE_KEY] },
};

/** Returns the files for a store's credentials directory. @throws EtcdOpsError STORE_CREDENTIALS */
export function storeValues(provider: string, secret: SecretValues, secretName: string): SecretValues {
  const { files = {}, signsWith = [] } = STORE_KEYS[provider] ?? {};
  const values = new Map<string, Buffer>();
  for (const [name, others] of Object.entries(files)) {
    const value = [name, ...others]
      .map((key) => secret.get(key))
      .find((found) => found !== undefined && found.length > 0);
    if (value !== undefined) values.set(name, name === GOOGLE_KEY ? serviceAccountKey(value, secretName) : value);
  }
  if (signsWith.some((name) => values.has(name))) return values;
  throw unusable(`The Secret ${secretName} has no value for ${signsWith.join(' or ')}`);
}

function serviceAccountKey(value: Buffer, secretName: string): Buffer {
  try {
    const key = JSON.parse(value.toString().trim()) as { type?: unknown };
    if (key.type === 'service_account') return Buffer.from(JSON.stringify(key, GOOGLE_FIELDS));
  } catch {
    // Discard the parser's message, because it would quote the private key.
  }
  throw unusable(`The Secret ${secretName} does not contain a service account key in JSON format`);
}

function unusable(message: string): EtcdOpsError {
  return new EtcdOpsError('STORE_CREDENTIALS', {
    message,
    remedy: {
      en: 'Put an access key for the store into the Secret. A Secret cannot supply a token or a cloud role. To use a token or a role, assign it to the etcd-ops pods as their cloud identity.',
      zh: '请把存储的访问凭证放入该 Secret。token 和角色只能作为 Pod 自身的身份使用。',
    },
  });
}
