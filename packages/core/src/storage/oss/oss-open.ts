import { OssBucket } from './oss-bucket.ts';
import { OssCalls } from './oss-calls.ts';
import { OssCredentialChain, type OssCredentials } from './oss-credentials.ts';
import { machineEnvironment, ossAddressFromEnvironment, ossCredentialSources } from './oss-credentials-env.ts';
import { parseOssEndpoint, type OssEndpoint } from './oss-endpoint.ts';
import { loadOssSdk } from './oss-sdk.ts';
import { OssTransport } from './oss-transport.ts';
import { proxyEnvironment } from '../common/proxy-environment.ts';
import type { OssStoreSpec } from '../common/store-spec.ts';
import { httpOptionsOf } from '../remote/http-connection.ts';

/**
 * Opens the OSS bucket that a store's configuration names, using the available access key. No request is sent to the bucket.
 * @throws EtcdOpsError STORE_CREDENTIALS when there is no usable access key, CONFIG_INVALID when the endpoint is missing or invalid.
 */
export async function openOssBucket(
  spec: OssStoreSpec,
  {
    chain = new OssCredentialChain(ossCredentialSources(spec.credentials)),
    proxyEnv: env = machineEnvironment(),
  }: { chain?: OssCredentialChain; proxyEnv?: NodeJS.ProcessEnv } = {},
): Promise<OssBucket> {
  const { bucket, sse } = spec;
  const Sdk = await loadOssSdk();
  const http = await httpOptionsOf(spec, env);
  const credentials = await chain.get();
  const fromEnvironment = ossAddressFromEnvironment();
  // A flag overrides the credentials, which override the environment. The region of a profile also comes before the environment.
  const locate = (found: OssCredentials): OssEndpoint =>
    parseOssEndpoint(spec.endpoint ?? found.endpoint ?? fromEnvironment.endpoint, {
      bucket,
      region: spec.region ?? found.region,
      defaultRegion: found.defaultRegion ?? fromEnvironment.region,
      addressing: spec.addressing,
    });
  const proxyEnv = proxyEnvironment(locate(credentials).url, env);
  const transport = new OssTransport({ ...http, proxyEnvOf: () => proxyEnv });
  const calls = new OssCalls(credentials, { Sdk, bucket, chain, transport, locate });
  return new OssBucket(calls, { bucket, sse, conditionalPut: spec.conditionalPut ?? true });
}
