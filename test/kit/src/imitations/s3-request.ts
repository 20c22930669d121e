import type { IncomingHttpHeaders } from 'node:http';

export interface S3Request {
  /** Name in the documentation of S3: `PutObject`, `ListObjectsV2`, ...; `Unknown` for unsupported operations. */
  operation: string;
  method: string;
  /** The path as received. It is still URL-encoded, because the signature covers the encoded form. */
  path: string;
  search: string;
  query: ReadonlyMap<string, string>;
  headers: Readonly<Record<string, string | undefined>>;
  bucket: string;
  key: string | undefined;
  /** The sent data, without the framing of a chunked payload. */
  body: Buffer;
}

/** Finds bucket and key. The bucket is the first part of the path, or precedes `domain` in the host name. */
export function parseS3Request(
  {
    method = 'GET',
    url = '/',
    headers,
  }: { method?: string | undefined; url?: string | undefined; headers: IncomingHttpHeaders },
  { domain }: { domain?: string | undefined } = {},
): S3Request {
  // A client that uses this server as its proxy sends the whole URL.
  const [path = '/', search = ''] = url.replace(/^http:\/\/[^/]+/, '').split(/\?(.*)/s);
  const plain: Record<string, string | undefined> = {};
  for (const [name, value] of Object.entries(headers)) plain[name] = Array.isArray(value) ? value.join(',') : value;
  const host = (plain['host'] ?? '').replace(/:\d+$/, '');
  const inHost = domain !== undefined && host.endsWith(`.${domain}`) ? host.slice(0, -domain.length - 1) : undefined;
  const [, bucket = '', rest = ''] =
    inHost === undefined ? (/^\/([^/]*)\/?(.*)$/s.exec(path) ?? []) : ['', inHost, path.slice(1)];
  const key = rest === '' ? undefined : decodeURIComponent(rest);
  const query = parseQuery(search);
  const operation = operationOf(method, { bucket, key }, query);
  return { operation, method, path, search, query, headers: plain, bucket, key, body: Buffer.alloc(0) };
}

function parseQuery(search: string): Map<string, string> {
  const query = new Map<string, string>();
  for (const pair of search.split('&').filter((part) => part !== '')) {
    const [name = '', value = ''] = pair.split(/=(.*)/s);
    query.set(decodeURIComponent(name), decodeURIComponent(value.replaceAll('+', '%20')));
  }
  return query;
}

const OF_OBJECT: Readonly<Record<string, string>> = {
  GET: 'GetObject',
  HEAD: 'HeadObject',
  PUT: 'PutObject',
  DELETE: 'DeleteObject',
};
const OF_UPLOAD: Readonly<Record<string, string>> = {
  PUT: 'UploadPart',
  POST: 'CompleteMultipartUpload',
  DELETE: 'AbortMultipartUpload',
  GET: 'ListParts',
};
const OF_BUCKET: Readonly<Record<string, string>> = {
  versioning: 'GetBucketVersioning',
  'object-lock': 'GetObjectLockConfiguration',
  lifecycle: 'GetBucketLifecycleConfiguration',
  uploads: 'ListMultipartUploads',
};

function operationOf(
  method: string,
  { bucket, key }: { bucket: string; key: string | undefined },
  query: ReadonlyMap<string, string>,
): string {
  if (bucket === '') return method === 'GET' ? 'ListBuckets' : 'Unknown';
  if (key === undefined) {
    if (method === 'POST' && query.has('delete')) return 'DeleteObjects';
    if (method !== 'GET') return 'Unknown';
    const read = Object.keys(OF_BUCKET).find((name) => query.has(name));
    if (read !== undefined) return OF_BUCKET[read] ?? 'Unknown';
    return query.get('list-type') === '2' ? 'ListObjectsV2' : 'Unknown';
  }
  if (query.has('uploads')) return method === 'POST' ? 'CreateMultipartUpload' : 'Unknown';
  return (query.has('uploadId') ? OF_UPLOAD[method] : OF_OBJECT[method]) ?? 'Unknown';
}
