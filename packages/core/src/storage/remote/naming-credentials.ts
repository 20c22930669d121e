import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { credentialsVariable } from '../common/credentials-env.ts';
import { NoCredentialsError } from '../common/store-failures.ts';
import type { RemoteStoreSpec } from '../common/store-spec.ts';
import { aroundEachRequest } from './each-request.ts';
import type { RemoteBucket } from './remote-bucket.ts';

/** When the store rejects the credentials, adds their source to the error, so that the user knows where to replace them. */
export function namingCredentials(inner: RemoteBucket, { provider, credentials }: RemoteStoreSpec): RemoteBucket {
  const { directory, file, profile } = credentials ?? {};
  // Without configured credentials, name the environment variable that supplies them, if any.
  const source = directory ?? file ?? (profile === undefined ? credentialsVariable(provider) : `profile ${profile}`);
  return aroundEachRequest(inner, async (_, send) => {
    try {
      return await send();
    } catch (error) {
      // If no credentials were found at all, there is no source to name.
      if (error instanceof NoCredentialsError || !isEtcdOpsError(error, 'STORE_CREDENTIALS')) throw error;
      const { code, message, remedy, facts, cause } = error;
      // The message names the source already.
      if (source !== undefined && message.includes(source)) throw error;
      throw EtcdOpsError.relayed(code, {
        message: `${message}; the credentials come from ${source ?? "the provider's default profile or the role of this machine"}`,
        remedy,
        facts: { ...facts, ...(source !== undefined && { credentialsFrom: source }) },
        cause,
      });
    }
  });
}
