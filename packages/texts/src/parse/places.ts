import {
  providerOf,
  REMOTE_PROVIDER_NAMES,
  schemeOf,
  type RemoteProviderName,
  type StoreProvider,
} from '@etcd-ops/core/providers';
import { refuseControl, parsePath } from './paths.ts';
import { ValueError } from '../usage-error.ts';

/** Location of repositories, parsed from one text. */
export interface Place {
  provider: StoreProvider;
  /** The name of a bucket, or a local folder. */
  bucket: string;
  /** A folder inside the bucket. */
  folder?: string;
}

const URL_PARTS = /^([a-z][a-z0-9+.-]*):(\/*)(.*)$/is;
/** Schemes of unsupported stores. Only these are refused, so that a folder may still be called `a:b`. */
const OTHERS =
  /^(?:abfss?|wasbs?|swift|b2|cos|obs|oos|minio|r2|sftp|ftp|ssh|rest|rclone|nfs|smb|hdfs|webdavs?|https?)$/;

/**
 * Parses a location as users write it: a folder, the name of a bucket, `bucket/folder`, `s3://bucket/folder`, `oss://...`, `file:///...`.
 * `provider`: the provider given separately, if any.
 * @throws ValueError when the two contradict each other, or the store is not supported.
 */
export function parsePlace(text: string, provider: StoreProvider | undefined): Place {
  refuseControl(text);
  const [, written = '', slashes = '', rest = ''] = URL_PARTS.exec(text) ?? [];
  const scheme = written.toLowerCase();
  const found = providerOfScheme(scheme);
  if (found === undefined && (OTHERS.test(scheme) || slashes.length > 1)) throw unreachable(scheme, text);
  const named = found ?? provider ?? 'Local';
  if (provider !== undefined && provider !== named) throw contradiction(text, named, provider);
  if (named === 'Local') return { provider: 'Local', bucket: parsePath(text) };
  return bucketOf(named, found === undefined ? text : rest, text);
}

function providerOfScheme(scheme: string): StoreProvider | undefined {
  return scheme === 'file' ? 'Local' : REMOTE_PROVIDER_NAMES.find((name) => providerOf(name).schemes.includes(scheme));
}

function bucketOf(provider: RemoteProviderName, path: string, text: string): Place {
  const [bucket = '', ...folders] = path.split('/').filter((part) => part !== '');
  if (bucket === '' || /[?#@]/.test(path)) {
    throw new ValueError({
      en: `${text} names no bucket; write ${schemeOf(provider)}bucket/folder.`,
      zh: `${text} 中没有 bucket 名称；请写 ${schemeOf(provider)}bucket/folder。`,
    });
  }
  return { provider, bucket, ...(folders.length === 0 ? {} : { folder: folders.join('/') }) };
}

function unreachable(scheme: string, text: string): ValueError {
  const schemes = REMOTE_PROVIDER_NAMES.map(schemeOf);
  if (/^https?$/.test(scheme)) {
    return new ValueError({
      en: `This is the address of a store, and a bucket is needed: write ${schemes.map((one) => `${one}bucket/folder`).join(' or ')}, and the address as the endpoint of the store.`,
      zh: `这是对象存储的地址，而此处需要 bucket：请写 ${schemes.map((one) => `${one}bucket/folder`).join(' 或 ')}，并把地址写为存储的 endpoint。`,
    });
  }
  return new ValueError({
    en: `${scheme}:// is a store that etcd-ops cannot reach; it has ${schemes.join(', ')} and folders of this host. For a folder of that very name, write ./${text}.`,
    zh: `etcd-ops 无法访问 ${scheme}://；支持 ${schemes.join('、')} 与本机目录。若目录名确实如此，请写 ./${text}。`,
  });
}

function contradiction(text: string, named: StoreProvider, provider: StoreProvider): ValueError {
  return new ValueError({
    en: `${text} is a place of the provider ${named}, and the provider is set to ${provider}; correct one of them.`,
    zh: `${text} 属于提供商 ${named}，而提供商设为 ${provider}；请更正其中之一。`,
  });
}
