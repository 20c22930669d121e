import type { LocalizedText } from '@etcd-ops/texts';
import { unneeded } from './flag.ts';

const NO_EMBEDDED_ETCD: LocalizedText = {
  en: 'a restore writes the changes directly into the database file, so no embedded etcd is started',
  zh: '增量直接写入数据库文件，不启动嵌入式 etcd',
};
const NO_CHUNKS: LocalizedText = { en: 'restore uploads nothing', zh: '恢复不上传任何内容' };

/**
 * Flags with which other backup tools configure the embedded etcd that replays their deltas. Like all flags in this file, they have no
 * effect, and are accepted so that existing scripts keep working. Each description explains why the flag is not needed.
 */
export const embeddedEtcdFlags = {
  maxTxnOps: unneeded(NO_EMBEDDED_ETCD),
  maxCallSendMessageSize: unneeded(NO_EMBEDDED_ETCD),
  maxRequestBytes: unneeded(NO_EMBEDDED_ETCD),
  etcdConnectionTimeout: unneeded(NO_EMBEDDED_ETCD),
  etcdSnapshotTimeout: unneeded(NO_EMBEDDED_ETCD),
  etcdDefragTimeout: unneeded(NO_EMBEDDED_ETCD),
  restoreTempSnapshotsDir: unneeded({
    aliases: ['restoration-temp-snapshots-dir'],
    en: 'deltas are streamed from the store, so they need no temporary files',
    zh: '增量边读边写，无需临时目录',
  }),
};

const NO_HISTORY: LocalizedText = { en: 'the new full snapshot keeps no history', zh: '新的全量备份不保留历史' };

/** Auto-compaction flags, which decide how much history a restore keeps. */
export const autoCompactionFlags = {
  autoCompactionMode: unneeded(NO_HISTORY),
  autoCompactionRetention: unneeded(NO_HISTORY),
  embeddedEtcdQuotaBytes: unneeded(NO_HISTORY),
};

export const chunkFlags = {
  maxParallelChunkUploads: unneeded(NO_CHUNKS),
  minChunkSize: unneeded(NO_CHUNKS),
};

export const serviceEndpointFlags = {
  serviceEndpoints: unneeded({ en: 'all requests go to --endpoints', zh: '所有请求都使用 --endpoints' }),
};
