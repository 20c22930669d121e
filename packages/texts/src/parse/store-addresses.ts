/**
 * The host names of cloud storage services, each with the location that the user most likely means. The bucket is either the first label of
 * the host name or the first part of the path.
 */
const CLOUD_HOSTS: readonly (readonly [RegExp, string])[] = [
  [/^(?:(.+)\.)?s3(?:[.-][\w.-]+)?\.amazonaws\.com(?:\.cn)?$/, 's3://'],
  [/^(?:(.+)\.)?storage\.(?:googleapis|cloud\.google)\.com$/, 'gs://'],
  [/^(?:(.+)\.)?oss-[\w-]+\.aliyuncs\.com$/, 'oss://'],
];
/** Further domains whose hosts are stores, and never the name of a bucket or folder. */
const STORE_DOMAINS =
  /\.(?:amazonaws\.com|aliyuncs\.com|core\.windows\.net|r2\.cloudflarestorage\.com|digitaloceanspaces\.com|backblazeb2\.com|wasabisys\.com|myqcloud\.com|myhuaweicloud\.com|linodeobjects\.com|bcebos\.com|volces\.com)$/;
/**
 * Matches a private server: a host with a port, or a name such as `minio.example.com` followed by a path. An address with etcd's port does
 * not match, because a script may name its backup folders after etcd endpoints.
 */
const PRIVATE_SERVER =
  /^(?:(?:[\w-]+(?:\.[\w-]+)+|localhost|\[[\da-f:]+\]):(?!2379)\d{2,5}(?:\/|$)|(?:s3|minio|oss|rgw)[\w-]*(?:\.[\w-]+){2,}\/.)/i;
/** The resource names that users may copy from the AWS and Alibaba Cloud consoles. */
const RESOURCE_NAMES: readonly (readonly [RegExp, string])[] = [
  [/^arn:aws[\w-]*:s3:::(.+?)(?:\/\*)?$/i, 's3://'],
  [/^acs:oss:[^:]*:[^:]*:(.+?)(?:\/\*)?$/i, 'oss://'],
];
/** Matches a host such as `account.blob.core.windows.net`. The groups are the account and the domain of the Azure cloud. */
const AZURE_HOST = /^([a-z0-9]{3,24})\.blob\.core\.(windows\.net|chinacloudapi\.cn|usgovcloudapi\.net)$/;

/**
 * Extracts the account name from the host name of an Azure storage account. For an account outside the global Azure cloud, it also returns
 * the endpoint.
 */
export function azureAccount(host: string): { account: string; endpoint?: string } | undefined {
  const [lowerHost, account, domain] = AZURE_HOST.exec(host.toLowerCase()) ?? [];
  if (account === undefined) return undefined;
  return domain === 'windows.net' ? { account } : { account, endpoint: `https://${lowerHost}` };
}

/** Converts a cloud address or resource name into a location such as `s3://backups`. Returns undefined if the location is unclear. */
export function intendedLocation(address: string): string | undefined {
  for (const [pattern, scheme] of RESOURCE_NAMES) {
    const path = pattern.exec(address)?.[1];
    if (path !== undefined) return `${scheme}${path}`;
  }
  const [written = '', ...folders] = address.split('/').filter((part) => part !== '');
  const host = written.toLowerCase();
  if (azureAccount(host) !== undefined) return `az://${host}/${folders.join('/') || '<container>'}`;
  for (const [pattern, scheme] of CLOUD_HOSTS) {
    const [match, bucket] = pattern.exec(host) ?? [];
    // Without a bucket in the host name, the first part of the path is the bucket.
    if (match !== undefined) return `${scheme}${[bucket ?? [], folders].flat().join('/') || '<bucket>'}`;
  }
  return undefined;
}

/** Returns whether a text without a URL scheme is the address or resource name of a store, and so cannot name a folder or bucket. */
export function isStoreAddress(text: string): boolean {
  const host = text.split('/', 1)[0]!.toLowerCase();
  return intendedLocation(text) !== undefined || /^arn:\w/.test(host) || STORE_DOMAINS.test(host);
}

/** Returns whether a text looks like the address of a private server. A bucket may have such a name, but a folder is unlikely to. */
export function isServerAddress(text: string): boolean {
  return PRIVATE_SERVER.test(text);
}
