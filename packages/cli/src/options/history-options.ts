import { UsageError, ValueError } from '@etcd-ops/texts';
import { historyOfAutoCompaction, parseHistory, parseQuota } from '@etcd-ops/texts/parse';
import type { OptionsOf } from './define-command.ts';
import { bytes, choice, text, type Flag } from './flag.ts';

/** The smallest plausible quota. Even an empty database is larger than this, so a quota below it was probably typed without its unit. */
const QUOTA_BYTES_MIN = 16_384;

const keepHistory: Flag<string | undefined> = {
  ...text({
    section: 'change',
    value: 'all|none|duration|revisions',
    form: 'ascii',
    defaultText: { en: 'as much as the cluster had', zh: '与集群当时一致' },
    en: 'how much history the restored database keeps, such as 2h or 10000 (revisions); with `all`, the database may exceed its quota',
    zh: '恢复出的数据库保留多少历史，如 2h 或 10000；all 可能超出配额',
  }),
  parse: (given) => {
    // Only validate the value, because a request contains it as text.
    parseHistory(given);
    return given;
  },
};

const quotaBackendBytes: Flag<number | undefined> = {
  ...bytes({
    section: 'change',
    aliases: ['embedded-etcd-quota-bytes'],
    defaultText: { en: "the cluster's quota, else 2 GiB", zh: '集群的配额，未知时为 2 GiB' },
    en: 'database quota that the restored etcd will have; older history is omitted to stay below the quota',
    zh: '恢复出的 etcd 启动时的配额；为不超出配额，会略去较早的历史',
  }),
  parse: parseQuota,
  note(origin, options) {
    const quota = Number(options['quotaBackendBytes']);
    if (!(quota > 0 && quota < QUOTA_BYTES_MIN)) return undefined;
    const suggestion = `${quota}${quota < 100 ? 'GiB' : 'MiB'}`;
    return {
      en: `${origin} ${quota} is read as a number of bytes, which is too small for any database. Did you mean ${suggestion}?`,
      zh: `${origin} ${quota} 的单位是字节，没有这么小的数据库。您是否想写 ${suggestion}？`,
    };
  },
};

/** The flags that set how much history a restored database keeps. The auto-compaction flags match those of etcd and of gardener's tool. */
export const historyFlags = {
  keepHistory,
  autoCompactionMode: choice(['periodic', 'revision'], {
    section: 'change',
    defaultText: { en: 'periodic', zh: 'periodic' },
    en: 'unit of --auto-compaction-retention',
    zh: '--auto-compaction-retention 的单位',
  }),
  autoCompactionRetention: text({
    section: 'change',
    value: 'amount',
    form: 'ascii',
    en: "like --keep-history, in etcd's notation: a duration, or a number of hours or revisions; 0 keeps all history",
    zh: '作用同 --keep-history，写法与 etcd 相同：时长、小时数或 revision 个数；0 表示全部保留',
  }),
  quotaBackendBytes,
};
export type HistoryOptions = OptionsOf<typeof historyFlags>;

/** Converts the history flags to the fields of a request. `--keep-history` overrides the auto-compaction flags. */
export function wantedHistoryOf(options: HistoryOptions): { keepHistory?: string; quotaBackendBytes?: number } {
  const {
    autoCompactionMode: mode = 'periodic',
    autoCompactionRetention: retention,
    quotaBackendBytes: quota,
  } = options;
  try {
    const kept =
      options.keepHistory ?? (retention === undefined ? undefined : historyOfAutoCompaction(mode, retention));
    return {
      ...(kept === undefined ? {} : { keepHistory: kept }),
      ...(quota === undefined ? {} : { quotaBackendBytes: quota }),
    };
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    const message = {
      en: `--auto-compaction-retention ${retention} is not valid in mode ${mode}`,
      zh: `${mode} 模式下 --auto-compaction-retention 不能是 ${retention}`,
    };
    throw new UsageError([{ message, remedy: error.said }]);
  }
}
