import { once } from 'node:events';
import { connect } from 'node:tls';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { responseTimeout } from '../../base/response-timer.ts';
import { setVariables } from '../common/machine-env.ts';
import { proxyEnvironment } from '../common/proxy-environment.ts';
import { aroundEachRequest } from './each-request.ts';
import type { RemoteBucket } from './remote-bucket.ts';

const HANDSHAKE_MS_MAX = 2_000;
/** The errors of a plain HTTP request to a TLS server, which sends its own error page or an empty 400, or closes the connection. */
const SYMPTOMS = ['STORE_FAILED', 'STORE_REFUSED', 'STORE_UNREACHABLE'] as const;

/** Reports a clear error if an `http://` endpoint is really a TLS server. It tries one handshake after the first failed request. */
export function detectingTls(inner: RemoteBucket, endpoint: string | undefined): RemoteBucket {
  if (endpoint?.startsWith('http://') !== true || !URL.canParse(endpoint)) return inner;
  // Through a proxy, a direct handshake would show nothing.
  if (Object.keys(proxyEnvironment(endpoint, setVariables())).length > 0) return inner;
  // Undefined until the first request ends, false once one has succeeded, and otherwise the result of the single handshake.
  let isTls: Promise<boolean> | false | undefined;
  return aroundEachRequest(inner, async (_, send) => {
    try {
      const result = await send();
      isTls = false;
      return result;
    } catch (error) {
      if (!SYMPTOMS.some((code) => isEtcdOpsError(error, code))) throw error;
      if (!(await (isTls ??= probeTls(new URL(endpoint))))) throw error;
      const secure = endpoint.replace('http://', 'https://');
      throw new EtcdOpsError('STORE_TLS', {
        message: {
          en: `${inner.description} uses TLS, not plain HTTP`,
          zh: `${inner.description} 使用 TLS，而不是明文 HTTP`,
        },
        remedy: (say) => ({
          en: `Use ${say.option('store-endpoint', secure)}.`,
          zh: `请使用 --store-endpoint ${secure}。`,
        }),
      });
    }
  });
}

/** Checks whether the port speaks TLS. Nothing is sent after the handshake, so the certificate need not be trusted. */
async function probeTls({ hostname, port }: URL): Promise<boolean> {
  const socket = connect({
    host: hostname.replaceAll(/[[\]]/g, ''),
    port: Number(port || 80),
    rejectUnauthorized: false,
  });
  try {
    await once(socket, 'secureConnect', { signal: responseTimeout(HANDSHAKE_MS_MAX) });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
