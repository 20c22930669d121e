import { isIP } from 'node:net';
import { EtcdOpsError } from '../../base/errors.ts';
import type { OssAddressing } from '../common/store-spec.ts';

/** Where requests for an OSS bucket are sent. */
export interface OssEndpoint {
  /** The endpoint's URL, including the scheme, such as `https://oss-cn-hangzhou.aliyuncs.com`. */
  url: string;
  /** The region, such as `cn-hangzhou`, which V4 signatures need. It is undefined if it is neither configured nor part of the endpoint. */
  region: string | undefined;
  addressing: OssAddressing;
}

interface EndpointSettings {
  bucket: string;
  region?: string | undefined;
  /** Used only if neither `region` nor the endpoint's host name gives a region. */
  defaultRegion?: string | undefined;
  addressing?: OssAddressing | undefined;
}

/** Captures the region in a host such as `oss-cn-hangzhou.aliyuncs.com` or `bucket.oss-cn-hangzhou-internal.aliyuncs.com`. */
const REGION_OF_HOST = /^(?:[^.]+\.)?oss-([a-z]{2}-[a-z0-9-]+?)(?:-internal)?\.aliyuncs\.com$/;

/**
 * Parses the endpoint `given`. The scheme defaults to https. If the host name begins with the bucket name, that prefix is removed. Without
 * an endpoint, the region's public endpoint is used. By default, requests put the bucket name before the host, or into the path if the host
 * is an IP address. The earlier etcd-ops, written in Go, used http for an endpoint without a scheme.
 */
export function parseOssEndpoint(
  given: string | undefined,
  { bucket, region, defaultRegion, addressing }: EndpointSettings,
): OssEndpoint {
  const plainRegion = (region ?? defaultRegion)?.replace(/^oss-/, '');
  if (given === undefined) {
    if (plainRegion === undefined) {
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: {
          en: `Neither the endpoint nor the region is known for the OSS bucket ${bucket}`,
          zh: `无法确定 OSS bucket ${bucket} 的 endpoint 或 region`,
        },
        remedy: {
          en: 'Create a file named storageEndpoint next to the credentials, or specify the endpoint or region of the bucket.',
          zh: '请在凭证旁放一个 storageEndpoint 文件，或指定该 bucket 的 endpoint 或 region。',
        },
      });
    }
    return { url: `https://oss-${plainRegion}.aliyuncs.com`, region: plainRegion, addressing: 'virtual' };
  }
  const url = parseUrl(given);
  // With `cname`, the host is the user's own domain, and is used as it is.
  if (addressing !== 'cname' && url.hostname.startsWith(`${bucket}.`)) url.host = url.host.slice(bucket.length + 1);
  // An IP address or a host without a domain cannot have the bucket as a subdomain.
  const isBareHost = isIP(url.hostname.replaceAll(/[[\]]/g, '')) !== 0 || !url.hostname.includes('.');
  const regionInHost = REGION_OF_HOST.exec(url.hostname)?.[1];
  return {
    url: url.origin,
    // A configured region comes first, then the one in the host name, and the default region last.
    region: region === undefined ? (regionInHost ?? plainRegion) : plainRegion,
    addressing: addressing ?? (isBareHost ? 'path' : 'virtual'),
  };
}

function parseUrl(given: string): URL {
  const text = /^[a-z]+:\/\//i.test(given) ? given : `https://${given}`;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isValid =
    url !== undefined &&
    ['http:', 'https:'].includes(url.protocol) &&
    url.pathname === '/' &&
    `${url.username}${url.password}${url.search}${url.hash}` === '' &&
    /^[A-Za-z0-9._:[\]-]+$/.test(url.host);
  if (isValid) return url;
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: 'The OSS endpoint is invalid: it must be a host name, or a URL without a path or credentials',
      zh: 'OSS endpoint 无效：应为主机名，或不带路径与凭证的 URL',
    },
    remedy: {
      en: 'For example: oss-cn-hangzhou.aliyuncs.com, or https://oss-cn-hangzhou-internal.aliyuncs.com.',
      zh: '例如 oss-cn-hangzhou.aliyuncs.com 或 https://oss-cn-hangzhou-internal.aliyuncs.com。',
    },
  });
}
