/** The values of a Secret, by key. */
export type SecretValues = ReadonlyMap<string, Buffer>;

/**
 * Keys of a Secret that a store may use, each with the other names under which it is found. This is a list of what is allowed, because a
 * folder of credentials can also name files of the pod: `roleARN` with `tokenPath` would use the pod's own token.
 */
const STORE_KEYS: Readonly<Record<string, readonly string[]>> = {
  accessKeyID: ['AWS_ACCESS_KEY_ID', 'ACCESS_KEY_ID', 'ALIBABA_CLOUD_ACCESS_KEY_ID'],
  secretAccessKey: ['AWS_SECRET_ACCESS_KEY', 'ACCESS_SECRET_KEY'],
  sessionToken: ['AWS_SESSION_TOKEN'],
  accessKeySecret: ['ALIBABA_CLOUD_ACCESS_KEY_SECRET'],
  securityToken: [],
  region: [],
  endpoint: [],
  storageEndpoint: [],
  s3ForcePathStyle: [],
  trustedCaCert: ['ca.crt'],
  sseCustomerKey: [],
  sseCustomerAlgorithm: [],
};

/** Returns the files of a store's folder of credentials. */
export function storeValues(secret: SecretValues): SecretValues {
  const values = new Map<string, Buffer>();
  for (const [name, others] of Object.entries(STORE_KEYS)) {
    const value = [name, ...others].map((key) => secret.get(key)).find((found) => found !== undefined);
    if (value !== undefined) values.set(name, value);
  }
  return values;
}
