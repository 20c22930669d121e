import { STORE_PROVIDERS } from '@etcd-ops/core/providers';
import type { OptionsOf } from './define-command.ts';
import { boolean, bytes, choice, clusterName, count, directory, file, location, text } from './flag.ts';

export const DEFAULT_CLUSTER = 'etcd.bak';
export const DEFAULT_BUCKET = 'default.bak';

/** The flags for the location of the backups, for every command that reads or writes them. Names and defaults match the Go etcd-ops. */
export const repositoryFlags = {
  storageProvider: choice(STORE_PROVIDERS, {
    section: 'repository',
    default: 'Local',
    en: 'kind of store; ABS is Azure Blob Storage, GCS is Google Cloud Storage',
    zh: '对象存储提供商；ABS 即 Azure Blob Storage，GCS 即 Google Cloud Storage',
  }),
  bucket: location({
    completes: 'directory',
    section: 'repository',
    aliases: ['store-container'],
    default: DEFAULT_BUCKET,
    en: 'bucket or directory of the backups',
    zh: '对象存储 bucket 或主机目录（Local）',
  }),
  clusterName: clusterName({
    section: 'repository',
    aliases: ['prefix', 'store-prefix'],
    default: DEFAULT_CLUSTER,
    en: "the cluster's folder in the bucket",
    zh: 'bucket 下该集群的备份目录',
  }),
  storeFolder: text({
    section: 'store',
    value: 'path',
    en: 'folder in the bucket that contains the repositories',
    zh: 'bucket 内所有备份目录的上级目录',
  }),
  storeEndpoint: text({
    section: 'store',
    form: 'ascii',
    value: 'url',
    aliases: ['store-endpoint-override'],
    defaultText: {
      en: "the provider's endpoint, or the one in the credentials file",
      zh: '提供商的默认地址，或凭证文件中的地址',
    },
    en: 'address of the store: host:port or http(s)://host:port',
    zh: '对象存储地址：host:port 或 http(s)://host:port',
  }),
  storeRegion: text({ section: 'store', value: 'name', en: 'region of the bucket', zh: 'bucket 所在区域' }),
  storeAccount: text({
    section: 'store',
    form: 'ascii',
    value: 'name',
    defaultText: {
      en: 'from the credentials, or AZURE_STORAGE_ACCOUNT',
      zh: '凭证中的账户，或 AZURE_STORAGE_ACCOUNT',
    },
    en: 'storage account of the container, for Azure Blob Storage',
    zh: 'Azure Blob Storage 容器所属的存储账户',
  }),
  storeAddressing: choice(['auto', 'path', 'host', 'cname'], {
    section: 'store',
    default: 'auto',
    en: 'where the bucket name goes: in the URL path, in the host name, or nowhere (only for OSS with a custom domain); `auto` recognises the cloud providers, and probes other S3 servers once',
    zh: 'bucket 位于路径或主机名中，或（OSS）使用绑定的自定义域名；auto 识别各家云；对其他 S3 服务器先读取一次来判断',
  }),
  storeCacert: file({
    section: 'store',
    en: "CA certificates of the store, in addition to the system's CAs",
    zh: '对象存储的 CA 证书（附加于系统证书）',
  }),
  storeInsecureSkipVerify: boolean({
    section: 'store',
    en: "skip verification of the store's certificate",
    zh: '跳过对象存储证书验证',
    warning: {
      en: 'the certificate of the object storage is not verified: a man in the middle could read and change backups',
      zh: '未验证对象存储的证书：中间人可能读取并篡改备份',
    },
  }),
  storeCredentialsDir: directory({
    section: 'store',
    conflicts: ['store-credentials-file', 'store-profile'],
    defaultText: {
      en: 'the environment variables AWS_*, ALICLOUD_*, AZURE_* or GOOGLE_APPLICATION_CREDENTIALS, else the default credentials of the cloud SDK',
      zh: 'AWS_、ALICLOUD_、AZURE_ 或 GOOGLE_APPLICATION_CREDENTIALS，否则由 SDK 查找',
    },
    en: 'directory of credentials, with one file per value. S3 needs the files accessKeyID and secretAccessKey; OSS needs accessKeyID and accessKeySecret; Azure needs storageAccount and storageKey; Google needs serviceaccount.json',
    zh: '凭证目录，每个值一个文件。S3 需要 accessKeyID 和 secretAccessKey；OSS 需要 accessKeyID 和 accessKeySecret；Azure 需要 storageAccount 和 storageKey；Google 需要 serviceaccount.json',
  }),
  storeCredentialsFile: file({
    section: 'store',
    conflicts: ['store-profile'],
    en: 'JSON file with the values of --store-credentials-dir; for S3 also a CSV, INI or environment file',
    zh: 'JSON 格式的凭证文件；S3 也可用 CSV、INI 或环境变量文件',
  }),
  storeProfile: text({
    section: 'store',
    value: 'name',
    en: "profile to use from the cloud SDK's configuration files",
    zh: 'SDK 配置中的 profile',
  }),
  storeChecksums: choice(['auto', 'crc32', 'md5', 'none'], {
    section: 'store',
    default: 'auto',
    en: 'checksum for uploads to S3; `auto` uses crc32 for Amazon, and a widely supported method for other servers',
    zh: '上传到 S3 时附带的校验和；auto 对 Amazon 使用 crc32，其他服务使用通用方式',
  }),
  // Read-only commands need this flag too. They write a hold, and a bucket policy may require encryption for every write.
  storeSse: choice(['AES256', 'KMS'], {
    section: 'upload',
    en: "server-side encryption, with the store's own keys (AES256) or its key management service (KMS)",
    zh: '服务端加密：存储自有密钥或 KMS',
  }),
  storeSseKmsKeyId: text({
    section: 'upload',
    value: 'id',
    defaultText: { en: "the bucket's default key", zh: 'bucket 的默认密钥' },
    en: 'ID of the key for --store-sse KMS',
    zh: '--store-sse KMS 使用的密钥',
  }),
};

export type RepositoryOptions = OptionsOf<typeof repositoryFlags>;

/** Upload settings, for the commands that write backups. */
export const uploadFlags = {
  minChunkSize: bytes({
    section: 'upload',
    default: 5 * 1024 * 1024,
    en: 'minimum size of each part of a multipart upload, at least 5 MiB; smaller objects are uploaded whole',
    zh: '大对象分块上传的最小块，至少 5 MiB',
  }),
  maxParallelChunkUploads: count({
    section: 'upload',
    default: 5,
    en: 'how many parts of one object to upload in parallel; all these parts are held in memory',
    zh: '单个对象并行上传的最大块数',
  }),
  uploadBandwidth: bytes({
    section: 'upload',
    en: 'total upload limit in bytes per second',
    zh: '上传总带宽上限（字节/秒）',
  }),
};

export type UploadOptions = OptionsOf<typeof uploadFlags>;
