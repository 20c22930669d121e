import type { CredentialFiles, CredentialValues } from '../common/credential-files.ts';
import type { Environment } from '../common/proxy-environment.ts';
import { readStoreCertificates } from '../common/store-certificates.ts';
import type { S3StoreSpec, StoreCredentials } from '../common/store-spec.ts';
import { configuredAddress, configuredCaFile, type ConfiguredAddress } from './s3-configured.ts';
import { s3CredentialFiles } from './s3-credential-file.ts';
import { isAmazon, regionOfEndpoint, type S3Endpoint } from './s3-targets.ts';

/** The settings for reaching a bucket. They combine the store's configuration with values that are stored alongside the credentials. */
export interface S3Settings extends S3Endpoint {
  insecureSkipVerify: boolean;
  /** CA certificates to trust, as PEM. */
  ca: string | undefined;
  /** Encrypts objects with a key that the store does not keep (SSE-C). */
  customerKey?: S3CustomerKey;
  identity: S3Identity;
}

export interface S3CustomerKey {
  algorithm: string;
  /** 32 bytes, raw or in base64. */
  key: string;
}

export type S3Identity =
  | { kind: 'keys'; accessKeyId: string; secretAccessKey: string; sessionToken?: string }
  /** A role assumed with a Kubernetes token (IRSA, workload identity). */
  | { kind: 'role'; roleArn: string; tokenFile: string }
  /** The SDK's own chain: environment, shared configuration, web identity, metadata service. */
  | { kind: 'sdk'; profile?: string };

/** Reads the S3 settings. Where the credentials come from is decided once, but their values are read again on every call. */
export class S3SettingsSource {
  readonly #spec: S3StoreSpec;
  readonly #files: CredentialFiles | undefined;
  readonly #environment: Environment;
  #configured: Promise<ConfiguredAddress> | undefined;

  constructor(spec: S3StoreSpec, environment: Environment) {
    this.#spec = spec;
    this.#environment = environment;
    this.#files = credentialFiles(spec.credentials, environment);
  }

  /** @throws EtcdOpsError STORE_CREDENTIALS, CONFIG_INVALID. */
  async read(): Promise<S3Settings> {
    const spec = this.#spec;
    const values = (await this.#files?.read()) ?? {};
    // A configured CA file comes first, then a certificate beside the credentials, and AWS_CA_BUNDLE last.
    const caFile = spec.caFile ?? (values['trustedCaCert'] ? undefined : await configuredCaFile(this.#environment));
    return {
      ...(await this.#findAddress(values)),
      forcePathStyle: spec.forcePathStyle ?? booleanOf(values['s3ForcePathStyle']),
      insecureSkipVerify: spec.insecureSkipVerify ?? booleanOf(values['insecureSkipVerify']) ?? false,
      ca: caFile === undefined ? values['trustedCaCert'] : await readStoreCertificates(caFile),
      ...this.#customerKeyOf(values),
      identity: this.#identityOf(values),
    };
  }

  /** Finds the endpoint and region. The SDK's configuration is ignored for a non-Amazon server, which may reject an AWS region. */
  async #findAddress(values: CredentialValues): Promise<Pick<S3Settings, 'endpoint' | 'region'>> {
    const spec = this.#spec;
    const givenEndpoint = withScheme(spec.endpoint ?? values['endpoint']);
    const configured = isAmazon(givenEndpoint)
      ? await (this.#configured ??= configuredAddress(this.#environment, spec.credentials?.profile))
      : {};
    // For both values, a flag overrides the credentials, which override the SDK's configuration.
    const endpoint = givenEndpoint ?? withScheme(configured.endpoint);
    // A region in the endpoint's host name comes before the region in the SDK's configuration.
    const region = spec.region ?? values['region'] ?? regionOfEndpoint(endpoint) ?? configured.region;
    // Most servers other than Amazon's have no regions, but a signature needs one.
    return { endpoint, region: region ?? (isAmazon(endpoint) ? undefined : 'us-east-1') };
  }

  /**
   * Reads the SSE-C encryption key. It is stored with the credentials, as in Gardener's etcd-backup-restore.
   * Since April 2026, Amazon blocks SSE-C uploads by default in new buckets, and in accounts that had no SSE-C objects at that time.
   * @throws EtcdOpsError if only one of the key and its algorithm is present.
   */
  #customerKeyOf(values: CredentialValues): Pick<S3Settings, 'customerKey'> {
    const { sseCustomerKey: key = '', sseCustomerAlgorithm: algorithm = '' } = values;
    if (key === '' && algorithm === '') return {};
    this.#files?.require(values, ['sseCustomerKey', 'sseCustomerAlgorithm']);
    return { customerKey: { algorithm, key } };
  }

  #identityOf(values: CredentialValues): S3Identity {
    const files = this.#files;
    if (files === undefined) {
      const profile = this.#spec.credentials?.profile;
      return { kind: 'sdk', ...(profile === undefined ? {} : { profile }) };
    }
    const { roleARN, tokenPath } = values;
    // A role needs a token, from `tokenPath` or from a file named `token`. Without one, access keys are required.
    if (roleARN !== undefined) {
      const tokenFile = tokenPath ?? (values['token'] === undefined ? undefined : `${files.path}/token`);
      if (tokenFile !== undefined) return { kind: 'role', roleArn: roleARN, tokenFile };
    }
    files.require(values, ['accessKeyID', 'secretAccessKey']);
    const sessionToken = values['sessionToken'];
    return {
      kind: 'keys',
      accessKeyId: values['accessKeyID']!,
      secretAccessKey: values['secretAccessKey']!,
      ...(sessionToken === undefined ? {} : { sessionToken }),
    };
  }
}

/** Returns a reader for the configured credential files, or undefined if the SDK is to find the credentials. */
function credentialFiles(given: StoreCredentials | undefined, environment: Environment): CredentialFiles | undefined {
  if (given?.directory !== undefined) return s3CredentialFiles({ directory: given.directory }, environment);
  if (given?.file !== undefined) return s3CredentialFiles({ file: given.file }, environment);
  if (given?.profile !== undefined) return undefined;
  const directory = environment['AWS_APPLICATION_CREDENTIALS'];
  if (directory !== undefined && directory !== '') return s3CredentialFiles({ directory }, environment);
  const file = environment['AWS_APPLICATION_CREDENTIALS_JSON'];
  return file === undefined || file === '' ? undefined : s3CredentialFiles({ file }, environment);
}

function withScheme(endpoint: string | undefined): string | undefined {
  if (endpoint === undefined || endpoint === '') return undefined;
  return /^https?:\/\//i.test(endpoint) ? endpoint : `https://${endpoint}`;
}

function booleanOf(value: string | undefined): boolean | undefined {
  if (value === undefined || value === '') return undefined;
  return value.toLowerCase() === 'true';
}
