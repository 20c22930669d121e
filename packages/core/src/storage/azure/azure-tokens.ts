import { createHttpHeaders, type HttpClient } from '@azure/core-rest-pipeline';
import { DefaultAzureCredential, WorkloadIdentityCredential, type TokenCredential } from '@azure/identity';
import { responseTimeout } from '../../base/response-timer.ts';
import { readDocument, type StoreHttp } from '../common/store-http.ts';
import type { AzureIdentity } from './azure-settings.ts';

/**
 * Returns the token source for a workload identity or for the SDK's default credential chain. This file imports a large library, so it is
 * loaded only when one of those two methods is used.
 */
export function tokenCredential(
  identity: Extract<AzureIdentity, { kind: 'workload' | 'sdk' }>,
  http: StoreHttp,
): TokenCredential {
  if (identity.kind === 'sdk') return new DefaultAzureCredential({ httpClient: clientOf(http) });
  const { tenantId, clientId, tokenFile, authorityHost } = identity;
  return new WorkloadIdentityCredential({
    tenantId,
    clientId,
    tokenFilePath: tokenFile,
    ...(authorityHost === undefined ? {} : { authorityHost }),
    // Instance discovery contacts Azure's public cloud, which may be unreachable from a private network or a sovereign cloud.
    disableInstanceDiscovery: true,
    retryOptions: { maxRetries: 0 },
    httpClient: clientOf(http),
  });
}

/** Makes token requests use the store's CA certificates, proxy rules and idle timeout. */
function clientOf(http: StoreHttp): HttpClient {
  return {
    async sendRequest(request) {
      const { method, url, body } = request;
      request.headers.delete('accept-encoding');
      const sent = {
        method,
        url,
        headers: request.headers.toJSON(),
        body: typeof body === 'string' ? body : undefined,
      };
      // DefaultAzureCredential probes the metadata service with a short timeout, because most machines have none.
      const response = await http.send(sent, request.timeout > 0 ? responseTimeout(request.timeout) : undefined);
      const headers = Object.entries(response.headers).map(([name, value]) => [name, String(value)] as const);
      return {
        request,
        status: response.statusCode ?? 0,
        headers: createHttpHeaders(Object.fromEntries(headers)),
        bodyAsText: (await readDocument(response)).toString(),
      };
    },
  };
}
