import {
  ExternalAccountClient,
  GoogleAuth,
  JWT,
  UserRefreshClient,
  type IdentityPoolClientOptions,
} from 'google-auth-library';
import { stretched } from '../../base/response-timer.ts';
import { proxiedFetch } from '../common/proxied-fetch.ts';
import type { GcsIdentity } from './gcs-settings.ts';

/**
 * The OAuth scope. It is broad because a token with only storage scopes cannot be exchanged for a service account's token. Access is still
 * limited by the identity's IAM roles.
 */
const SCOPES = ['https://www.googleapis.com/auth/cloud-platform'];
const TOKEN_TIMEOUT_MS = 30_000;

/** Provides the headers that authorise a request, and renews the token before it expires. */
export interface TokenSource {
  getRequestHeaders(url: string): Promise<Headers>;
}

/** Creates the client of Google's auth library that matches the type of the credential. */
export function tokenSource(identity: Exclude<GcsIdentity, 'anonymous'>): TokenSource {
  // `noProxy` disables the library's proxy handling, so that `proxiedFetch` can apply the proxy rules of etcd-ops.
  const clientOptions = {
    transporterOptions: {
      timeout: stretched(TOKEN_TIMEOUT_MS),
      fetchImplementation: proxiedFetch as typeof fetch,
      noProxy: [/./],
    },
  };
  // Pass a dummy project id. Cloud Storage needs none, but without one the library would run gcloud to find it.
  if (identity === 'sdk') return new GoogleAuth({ scopes: SCOPES, projectId: 'unused', clientOptions });
  switch (identity.type) {
    case 'external_account': {
      const options = { ...identity, ...clientOptions, scopes: SCOPES } as unknown as IdentityPoolClientOptions;
      // Only the library's own transport can present a client certificate.
      if (options.credential_source?.certificate !== undefined) {
        options.transporterOptions = { timeout: stretched(TOKEN_TIMEOUT_MS) };
      }
      const client = ExternalAccountClient.fromJSON(options)!;
      // Replace the HTTP transport of the token exchange directly, because the library has no option for it (baseexternalclient.ts, 11.4).
      client['stsCredential']['transporter'] = client.transporter;
      return client;
    }
    case 'authorized_user': {
      const client = new UserRefreshClient(clientOptions);
      client.fromJSON(identity);
      return client;
    }
    case 'service_account': {
      const client = new JWT({ ...clientOptions, scopes: SCOPES });
      client.fromJSON(identity);
      // Sign the token locally with the service account key (AIP-4111), so that backups do not depend on Google's token service.
      client.useJWTAccessWithScope = true;
      return client;
    }
  }
}
