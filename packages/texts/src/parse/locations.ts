import { resolve } from 'node:path';
import {
  providerOf,
  REMOTE_PROVIDER_NAMES,
  schemeOf,
  type RemoteProviderName,
  type StoreProvider,
} from '@etcd-ops/core/providers';
import { refuseControl, parsePath } from './paths.ts';
import { ValueError } from '../usage-error.ts';
import type { LocalizedText } from '../language.ts';
import { containsRepositories } from './local-repositories.ts';
import { azureAccount, intendedLocation, isServerAddress, isStoreAddress } from './store-addresses.ts';

export interface BucketLocation {
  provider: StoreProvider;
  /** The name of a bucket, or a local folder. */
  bucket: string;
  folder?: string;
  /** The storage account and endpoint, if the text contains the host name of an Azure account. */
  account?: string;
  endpoint?: string;
  /** The remote location that the user probably meant, although the text was parsed as a local folder. */
  mistakenFor?: string;
}

const CLOUD_HOSTS: readonly (readonly [RegExp, RemoteProviderName])[] = [
  [/\.aliyuncs\.com\b/i, 'OSS'],
  [/\.blob\.core\./i, 'ABS'],
  [/\.googleapis\.com\b/i, 'GCS'],
];
/** Splits a URL into its scheme, the slashes after the colon, and the rest. */
const URL_PARTS = /^([a-z][a-z0-9+.-]*):(\/*)(.*)$/is;
/**
 * Matches the URL schemes of unsupported stores. Only these known schemes are refused, so that a folder may still have a name such as
 * `a:b`.
 */
const UNSUPPORTED_SCHEMES =
  /^(?:abfss?|wasbs?|swift|b2|cos|obs|oos|minio|r2|sftp|ftp|ssh|rest|rclone|nfs|smb|hdfs|webdavs?|https?)$/;
/** A scheme whose colon was left out or mistyped: `s3//b`, `s3;//b`. */
const MISTYPED_SCHEME = /^([a-z][a-z0-9]*)(?: *; *| +: *|: +)?\/\//i;
/** Matches the secret part of a SAS URL, a presigned URL or an Azure connection string. */
const SECRET = /(?:[?&](?:sig|signature|x-amz-signature)|(?:^|;)(?:AccountKey|SharedAccessSignature))=/i;
/** A folder on another host, as scp and rsync write it. */
const OTHER_HOST = /^(?:[\w.-]+@[\w.-]+|[\w-]+(?:\.[\w-]+)+):[/~]|^\\\\\w/;
/**
 * Matches shorter remote paths, such as `nas:/export`. Such a path is read as a local folder, because earlier versions created backups in
 * folders with such names. No new repository is begun there.
 */
const MAYBE_OTHER_HOST =
  /^(?:[\w-]{2,}:[/~]|[\w.-]+@[\w.-]+:|[a-z][\w-]*(?:\.[\w-]+)+:|\d+(?:\.\d+){3}:|\[[\da-f:]+\]:)/i;

/**
 * Parses a location as users write it: a folder, the name of a bucket, `bucket/folder`, `s3://bucket/folder`, `oss://...` or `file:///...`.
 * A text that looks like a remote store is never used as the name of a new local folder. Otherwise backups that are meant to be off-site
 * would stay on this host.
 * @param directory The directory against which relative paths are resolved.
 * @throws ValueError if the text contradicts the provider, or the store is not supported.
 */
export function parseLocation(text: string, provider: StoreProvider | undefined, directory = '.'): BucketLocation {
  refuseControl(text);
  const plain = withAsciiPunctuation(text);
  const isLocal = provider === undefined || provider === 'Local';
  // The text has no proper scheme, but looks like a remote location: a scheme with a typo, a secret, or the address of a server or host.
  const isMistyped =
    !hasScheme(text) &&
    (hasScheme(plain) ||
      SECRET.test(plain) ||
      (provider !== 'Local' && isStoreAddress(plain)) ||
      (provider === undefined && (isServerAddress(plain) || OTHER_HOST.test(plain))));
  // Earlier versions treated a mistyped URL as the name of a local folder. If that folder has backups, keep using it.
  if (isMistyped && isLocal && containsRepositories(resolve(directory, text))) {
    return { provider: 'Local', bucket: text, mistakenFor: text };
  }
  if (SECRET.test(plain)) throw credentialsInLocation();
  // A `file:` URL is a local path, whose characters must stay as they were typed.
  if (hasScheme(plain)) return parseLocationUrl(/^file:/i.test(text) ? text : plain, provider);
  // For Azure, a location may begin with the host name of the storage account.
  if (provider === 'ABS' && azureAccount(plain.split('/', 1)[0]!) !== undefined) {
    return parseBucketPath(provider, plain);
  }
  if (isMistyped) throw OTHER_HOST.test(plain) ? otherHost(text) : notABucket(plain, isLocal ? text : undefined);
  if (!isLocal) return parseBucketPath(provider, plain);
  const mayBeRemotePath = MAYBE_OTHER_HOST.test(plain);
  return { provider: 'Local', bucket: parsePath(text), ...(mayBeRemotePath ? { mistakenFor: text } : {}) };
}

/** The settings that only a remote store has, by their names in a file. */
interface RemoteSettings {
  endpoint?: unknown;
  region?: unknown;
  account?: unknown;
  credentials?: unknown;
}

/**
 * Returns the bucket that the user probably meant, if a plain name was given together with settings for a remote store. A path such as
 * `./name` always means a folder.
 */
export function intendedBucket(text: string, settings: RemoteSettings): string | undefined {
  const { endpoint, region, account, credentials } = settings;
  if ((endpoint ?? region ?? account ?? credentials) === undefined) return undefined;
  const isPlainName = /^[a-z\d][\w.-]*(?:\/|$)/i.test(text);
  if (!isPlainName) return undefined;
  const host = typeof endpoint === 'string' ? endpoint : '';
  const provider = CLOUD_HOSTS.find(([pattern]) => pattern.test(host))?.[1] ?? (account === undefined ? 'S3' : 'ABS');
  return `${schemeOf(provider)}${text}`;
}

/** Returns the warning that backups stay on this host, and the refusal to begin them there, with how to correct or confirm the location. */
export function describeMistakenFolder(
  path: string,
  meant: string,
): Record<'message' | 'remedy' | 'whole' | 'refusal' | 'correction', LocalizedText> {
  // Cut off any secret, because an earlier version may have named a folder after a URL that includes a token.
  const [folder, mistakenFor] = [path, meant].map((text) => text.split(SECRET, 1)[0]) as [string, string];
  const correction = hasScheme(mistakenFor)
    ? { en: `Write ${mistakenFor} as the bucket`, zh: `请把 bucket 写成 ${mistakenFor}` }
    : OTHER_HOST.test(mistakenFor) || MAYBE_OTHER_HOST.test(mistakenFor)
      ? {
          en: 'Mount the remote folder on this host, and use the mount point as the bucket',
          zh: '请挂载另一台主机上的目录并给出挂载点',
        }
      : { en: 'Write the bucket with its scheme, as in s3://name', zh: '请写出 bucket 的协议头，如 s3://name' };
  const message = {
    en: `The backups are in the local folder ${folder}, not in ${mistakenFor}, so they are not off-site.`,
    zh: `备份位于本机目录 ${folder}，而不是 ${mistakenFor}，因此不在异地。`,
  };
  const remedy = {
    en: `${correction.en}. To copy the existing backups to the corrected location, run \`etcd-ops copy\`. If you do mean the local folder, give its absolute path.`,
    zh: `${correction.zh}；\`etcd-ops copy\` 可将已有备份复制过去。若确实要用本机目录，请给出其完整路径。`,
  };
  return {
    message,
    remedy,
    whole: { en: `${message.en} ${remedy.en}`, zh: `${message.zh}${remedy.zh}` },
    refusal: {
      en: `The backups would be written to the local folder ${folder}, not to ${mistakenFor}, so nothing was written`,
      zh: `备份会写入本机目录 ${folder}，而不是 ${mistakenFor}，因此未写入任何内容`,
    },
    correction: {
      en: `${correction.en}. If you do mean the local folder, give its absolute path.`,
      zh: `${correction.zh}。若确实要用本机目录，请给出其完整路径。`,
    },
  };
}

/**
 * Converts full-width punctuation and dashes to ASCII, removes invisible characters, and repairs a mistyped scheme. Chinese keyboards type
 * `s3：//` or `s3：、、`, and a full stop as `。`.
 */
function withAsciiPunctuation(text: string): string {
  return text
    .normalize('NFKC')
    .replaceAll(/[\u00AD\u200B-\u200F\u2060\uFEFF]/g, '')
    .replaceAll(/[\u2010-\u2015\u2212]/g, '-')
    .replaceAll('、', '/')
    .replaceAll('。', '.')
    .replace(MISTYPED_SCHEME, (written, scheme: string) => (hasScheme(`${scheme}:`) ? `${scheme}://` : written));
}

/** Returns whether a text begins with a known scheme, supported or not, or with any scheme followed by `//`. */
function hasScheme(text: string): boolean {
  const [, written = '', slashes = ''] = URL_PARTS.exec(text) ?? [];
  const scheme = written.toLowerCase();
  return providerOfScheme(scheme) !== undefined || UNSUPPORTED_SCHEMES.test(scheme) || slashes.length > 1;
}

function parseLocationUrl(url: string, provider: StoreProvider | undefined): BucketLocation {
  const [, written = '', , rest = ''] = URL_PARTS.exec(url)!;
  const scheme = written.toLowerCase();
  const implied = providerOfScheme(scheme);
  if (implied === undefined) throw /^https?$/.test(scheme) ? notABucket(rest) : unsupportedScheme(scheme, url);
  const agreesWithProvider = (provider ?? implied) === implied;
  if (implied === 'Local' && agreesWithProvider) return { provider: 'Local', bucket: parsePath(url) };
  if (implied === 'Local' || (provider ?? implied) !== implied) throw contradiction(url, implied, provider!);
  return parseBucketPath(implied, rest);
}

function providerOfScheme(scheme: string): StoreProvider | undefined {
  return scheme === 'file' ? 'Local' : REMOTE_PROVIDER_NAMES.find((name) => providerOf(name).schemes.includes(scheme));
}

/** Parses `bucket/folder`. For Azure, the host name of the storage account may come first. */
function parseBucketPath(provider: RemoteProviderName, path: string): BucketLocation {
  if (/[?#@]/.test(path)) throw credentialsInLocation();
  const parts = path.split('/').filter((part) => part !== '');
  const azure = provider === 'ABS' ? azureAccount(parts[0] ?? '') : undefined;
  // The pattern matches a first part with a port, such as `host:9000`.
  if (azure === undefined && (isStoreAddress(path) || /^[^/]*:\d/.test(path))) throw notABucket(path);
  const [bucket, ...folders] = azure === undefined ? parts : parts.slice(1);
  if (bucket === undefined) {
    const start = `${schemeOf(provider)}${parts.map((host) => `${host}/`).join('')}`;
    throw new ValueError({
      en: `The location has no bucket name; write ${start}bucket/folder.`,
      zh: `其中没有 bucket 名称；请写 ${start}bucket/folder。`,
    });
  }
  return { provider, bucket, ...azure, ...(folders.length === 0 ? {} : { folder: folders.join('/') }) };
}

function credentialsInLocation(): ValueError {
  const explanation = {
    en: 'A location must not contain a query (?...), fragment or credentials; write only the bucket and a folder. Pass a SAS token in AZURE_STORAGE_SAS_TOKEN. Pass access keys in the environment variables of your cloud provider, or in a credentials file.',
    zh: '存储位置不能包含查询参数（?...）、片段或凭证：请只写 bucket 与目录。SAS 令牌请通过 AZURE_STORAGE_SAS_TOKEN 给出，密钥请通过该云的环境变量或凭证文件给出。',
  };
  return new ValueError(explanation, { isSecret: true });
}

/** Builds the error for a server address given instead of a bucket. `folder` is the user's text, if it could name a local folder. */
function notABucket(address: string, folder?: string): ValueError {
  if (/[?#@]/.test(address)) return credentialsInLocation();
  const intended = intendedLocation(address);
  const forms = REMOTE_PROVIDER_NAMES.map((name) => `${schemeOf(name)}bucket/folder`);
  const suggestion =
    intended === undefined
      ? {
          en: `${forms.join(' or ')}, and the address as the endpoint of the store`,
          zh: `${forms.join(' 或 ')}，并把地址写为存储的 endpoint`,
        }
      : { en: intended, zh: intended };
  const local = folder === undefined ? { en: '', zh: '' } : localFolderHint(folder);
  return new ValueError({
    en: `This is the address of a storage server, but a bucket is needed: write ${suggestion.en}.${local.en}`,
    zh: `这是对象存储的地址，而此处需要 bucket：请写 ${suggestion.zh}。${local.zh}`,
  });
}

function otherHost(text: string): ValueError {
  const local = localFolderHint(text);
  return new ValueError({
    en: `This is a folder on another host. Mount the folder on this host, and use the mount point as the location.${local.en}`,
    zh: `这是另一台主机上的目录；请先挂载，再给出挂载点。${local.zh}`,
  });
}

function unsupportedScheme(scheme: string, text: string): ValueError {
  const schemes = REMOTE_PROVIDER_NAMES.map(schemeOf);
  const local = localFolderHint(text);
  if (/^(?:r2|b2|minio|cos|obs)$/.test(scheme)) {
    return new ValueError({
      en: `${scheme}:// is S3-compatible: write s3://BUCKET, and give the address of the storage server with --store-endpoint.${local.en}`,
      zh: `${scheme}:// 兼容 S3：请写成 s3://BUCKET，并用 --store-endpoint 给出其地址。${local.zh}`,
    });
  }
  return new ValueError({
    en: `${scheme}:// is not a supported store; etcd-ops supports ${schemes.join(', ')} and local folders.${local.en}`,
    zh: `etcd-ops 不支持 ${scheme}://；支持 ${schemes.join('、')} 与本机目录。${local.zh}`,
  });
}

function localFolderHint(text: string): LocalizedText {
  return { en: ` For a folder with exactly that name, write ./${text}.`, zh: `若目录名确实如此，请写 ./${text}。` };
}

function contradiction(text: string, implied: StoreProvider, provider: StoreProvider): ValueError {
  return new ValueError({
    en: `${text} is a location of the provider ${implied}, but the provider is set to ${provider}. Correct either the location or the provider setting.`,
    zh: `${text} 属于提供商 ${implied}，而提供商设为 ${provider}；请更正其中之一。`,
  });
}
