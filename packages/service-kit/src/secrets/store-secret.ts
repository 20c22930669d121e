import { EtcdOpsError } from '@etcd-ops/core';

/** The values of a Secret, by key. */
export type SecretValues = ReadonlyMap<string, Buffer>;

interface StoreKeys {
  /** Files of the folder, each with the other keys under which a Secret may have it. */
  files: Readonly<Record<string, readonly string[]>>;
  /** One of these must be there: without a key, an adapter may turn to the identity of the pod. */
  signsWith: readonly string[];
}

const GOOGLE_KEY = 'serviceaccount.json';
const GOOGLE_FIELDS = ['type', 'project_id', 'private_key_id', 'private_key', 'client_email', 'universe_domain'];

/**
 * The keys that each provider may take from a Secret. They are allow-lists, because a folder of credentials can also name files of the pod
 * (`tokenPath`), and Google's configuration of an external account even a command.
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
      // The chart writes the second name for every provider.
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

/** Returns the files of a store's folder of credentials. `shown` names the Secret. @throws EtcdOpsError STORE_CREDENTIALS */
export function storeValues(provider: string, secret: SecretValues, shown: string): SecretValues {
  const { files = {}, signsWith = [] } = STORE_KEYS[provider] ?? {};
  const values = new Map<string, Buffer>();
  for (const [name, others] of Object.entries(files)) {
    const value = [name, ...others]
      .map((key) => secret.get(key))
      .find((found) => found !== undefined && found.length > 0);
    if (value !== undefined) values.set(name, name === GOOGLE_KEY ? serviceAccountKey(value, shown) : value);
  }
  if (signsWith.some((name) => values.has(name))) return values;
  throw unusable(`The Secret ${shown} has no value for ${signsWith.join(' or ')}`);
}

function serviceAccountKey(value: Buffer, shown: string): Buffer {
  try {
    const key = JSON.parse(value.toString().trim()) as { type?: unknown };
    if (key.type === 'service_account') return Buffer.from(JSON.stringify(key, GOOGLE_FIELDS));
  } catch {
    // The parser's message would quote the key.
  }
  throw unusable(`The Secret ${shown} does not hold the key of a service account in JSON`);
}

function unusable(message: string): EtcdOpsError {
  return new EtcdOpsError('STORE_CREDENTIALS', {
    message,
    remedy: {
      en: "Put a key of the store into it. Tokens and roles work only as the pods' own identity.",
      zh: '请把存储的密钥放入其中。token 和角色只能作为 Pod 自身的身份使用。',
    },
  });
}
