import type { RemoteProviderName } from '../providers/providers.ts';
import type { Environment } from './proxy-environment.ts';

/** The environment variables that contain or point to credentials, in the order in which each adapter checks them. */
const VARIABLES: Record<RemoteProviderName, readonly string[]> = {
  S3: ['AWS_APPLICATION_CREDENTIALS', 'AWS_APPLICATION_CREDENTIALS_JSON', 'AWS_PROFILE', 'AWS_ACCESS_KEY_ID'],
  OSS: [
    'ALICLOUD_APPLICATION_CREDENTIALS',
    'ALICLOUD_APPLICATION_CREDENTIALS_JSON',
    'OSS_ACCESS_KEY_ID',
    'ALIBABA_CLOUD_ACCESS_KEY_ID',
    'ALICLOUD_ACCESS_KEY',
    'ALIBABA_CLOUD_OIDC_TOKEN_FILE',
    'ALIBABA_CLOUD_PROFILE',
  ],
  ABS: [
    'AZURE_APPLICATION_CREDENTIALS_JSON',
    'AZURE_APPLICATION_CREDENTIALS',
    'AZURE_FEDERATED_TOKEN_FILE',
    'AZURE_STORAGE_CONNECTION_STRING',
    'AZURE_STORAGE_KEY',
    'AZURE_STORAGE_SAS_TOKEN',
  ],
  GCS: ['GOOGLE_APPLICATION_CREDENTIALS'],
};

/** Returns the name of the environment variable from which a store gets its credentials when the store's settings specify none. */
export function credentialsVariable(
  provider: RemoteProviderName,
  environment: Environment = process.env,
): string | undefined {
  return VARIABLES[provider].find((name) => environment[name]?.trim());
}
