import { isIP } from 'node:net';
import { proxyEnvironment, type Environment } from '../common/proxy-environment.ts';

/** One candidate for connecting to a bucket: an endpoint, an addressing style and proxy settings. */
export interface S3Target {
  /** The endpoint. If it is undefined, Amazon's endpoint for the region is used. */
  endpoint: string | undefined;
  /** Uses `host/bucket/key` instead of `bucket.host/key`. */
  pathStyle: boolean;
  /** Proxy settings for the agents; empty for a direct connection. */
  proxyEnv: Readonly<Record<string, string>>;
}

/** The bucket's location, as the settings specify it. */
export interface S3Endpoint {
  endpoint: string | undefined;
  region: string | undefined;
  /** Whether the bucket's name goes into the URL path. If it is undefined, the choice is derived from the endpoint. */
  forcePathStyle: boolean | undefined;
}

type Style = Pick<S3Target, 'endpoint' | 'pathStyle'>;

/**
 * The clouds that expect the bucket's name in the host name (`bucket.host/key`). Three of them reject a bucket name in the path with status
 * 403: OSS (SecondLevelDomainForbidden), COS (PathStyleDomainForbidden) and OBS (VirtualHostDomainRequired). The others accept both styles.
 */
const CLOUDS = [
  'amazonaws.com',
  'amazonaws.com.cn',
  'api.aws',
  'aliyuncs.com',
  'myqcloud.com',
  'tencentcos.cn',
  'myhuaweicloud.com',
  'volces.com',
  'ivolces.com',
  'digitaloceanspaces.com',
  'wasabisys.com',
  'backblazeb2.com',
  'r2.cloudflarestorage.com',
  'storage.googleapis.com',
];
/** Matches the start of a cloud's endpoint host, such as `s3.` or `oss-`, to tell the endpoint from a bucket name in front of it. */
const SERVICE = /^(?:s3|oss|cos|obs|tos)[.-]/;

export function isAmazon(endpoint: string | undefined): boolean {
  return endpoint === undefined || /(?:^|\.)(?:amazonaws\.com(?:\.cn)?|api\.aws)$/.test(new URL(endpoint).hostname);
}

/** Returns the region in an endpoint: `eu-central-1` for https://s3.eu-central-1.amazonaws.com. */
export function regionOfEndpoint(endpoint: string | undefined): string | undefined {
  if (endpoint === undefined || !isAmazon(endpoint)) return undefined;
  return /(?:^|\.)s3[.-](?:dualstack\.|fips\.)?([a-z]{2}(?:-[a-z]+)+-\d)\./.exec(new URL(endpoint).hostname)?.[1];
}

/**
 * Lists the candidates for connecting to a bucket, the most likely first. If there are several, s3-find-target.ts tries each with a read.
 * If a proxy is configured, a direct connection is tried last, for stores in the local network that are missing from NO_PROXY.
 */
export function s3Targets(settings: S3Endpoint, { bucket, env }: { bucket: string; env: Environment }): S3Target[] {
  const styles = stylesOf(settings, bucket);
  const { endpoint = `https://s3.${settings.region ?? 'us-east-1'}.amazonaws.com` } = settings;
  const proxyEnv = proxyEnvironment(endpoint, env);
  const direct = styles.map((style) => ({ ...style, proxyEnv: {} }));
  return Object.keys(proxyEnv).length === 0 ? direct : [...styles.map((style) => ({ ...style, proxyEnv })), ...direct];
}

/** Returns the addressing styles to try, the most likely first. */
function stylesOf({ endpoint, forcePathStyle }: S3Endpoint, bucket: string): Style[] {
  // A bucket name with dots does not work in a host name, because the server's wildcard certificate would not cover that host name.
  const hasDots = bucket.includes('.');
  if (endpoint === undefined) return [{ endpoint, pathStyle: forcePathStyle ?? hasDots }];
  const { hostname } = new URL(endpoint);
  const isCloud = CLOUDS.some((domain) => hostname === domain || hostname.endsWith(`.${domain}`));
  const endpointWithoutBucket = withoutBucket(endpoint, bucket);
  // The user has given a cloud's URL of the bucket, such as `https://bucket.s3.amazonaws.com`.
  if (isCloud && endpointWithoutBucket !== undefined && SERVICE.test(new URL(endpointWithoutBucket).hostname)) {
    return [{ endpoint: endpointWithoutBucket, pathStyle: forcePathStyle ?? hasDots }];
  }
  const inPath = { endpoint, pathStyle: true };
  const inHost = { endpoint, pathStyle: false };
  // If the host begins with the bucket name, this style sends requests to exactly the host that the user typed.
  const asTyped = endpointWithoutBucket === undefined ? [] : [{ endpoint: endpointWithoutBucket, pathStyle: false }];
  if (forcePathStyle ?? (hasDots || isBareHost(hostname))) return [inPath];
  if (forcePathStyle === false || isCloud) return [inHost, ...asTyped];
  return [...asTyped, inPath, inHost];
}

/**
 * Removes the bucket name from an endpoint such as `https://bucket.s3.example.com`. Returns undefined if the host does not begin with it.
 */
function withoutBucket(endpoint: string, bucket: string): string | undefined {
  const url = new URL(endpoint);
  if (!url.hostname.startsWith(`${bucket}.`)) return undefined;
  url.hostname = url.hostname.slice(bucket.length + 1);
  return url.href.replace(/\/$/, '');
}

/** Returns whether the host is an IP address or has no domain. `bucket.host` addressing cannot work for such a host. */
function isBareHost(hostname: string): boolean {
  return isIP(hostname.replaceAll(/[[\]]/g, '')) !== 0 || !hostname.includes('.');
}
