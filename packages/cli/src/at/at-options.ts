import { UsageError } from '@etcd-ops/texts';
import type { SourceOptions } from '../moments/open-source.ts';
import type { EncryptionAtRestOptions, KubernetesOptions } from '../options/kubernetes-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';
import { readMomentWord } from '../store/read-moment-word.ts';
import { flagName } from '../options/define-command.ts';

export interface AtOptions
  extends SourceOptions, EncryptionAtRestOptions, RemoteReadOptions, Pick<KubernetesOptions, 'registryPrefix'> {
  etcdBinary?: string;
}

const MOMENT_FLAGS = [
  'revision',
  'time',
  'snapshot',
  'beforeDelete',
  'beforeDeletePrefix',
  'beforeDeleteNamespace',
] as const;

/**
 * Parses the argument of `etcd-ops at` that selects the point in time, such as a time or a revision, and merges it into the options.
 * @throws UsageError
 */
export async function withMomentWord(options: AtOptions, typed: string | undefined): Promise<AtOptions> {
  if (typed === undefined) return options;
  const other = MOMENT_FLAGS.find((key) => options[key] !== undefined);
  if (other !== undefined) throw contradiction(typed, `--${flagName(other)}`);
  const word = await readMomentWord(typed, options);
  if (word.kind === 'latest') return options;
  if (word.kind === 'snapshot') return { ...options, snapshot: word.key };
  if (word.kind === 'live') {
    const message = {
      en: '`at` shows only states that are in the backups, not the running cluster',
      zh: '`at` 只显示备份中的状态',
    };
    const remedy = {
      en: 'Use `latest` for the newest backup. To access the running cluster, run the program without etcd-ops.',
      zh: '最新的备份请写 latest；要访问运行中的集群，请直接运行该程序。',
    };
    throw new UsageError([{ message, remedy }]);
  }
  const { fromFile, dataDir, timeline } = options;
  if ((word.kind === 'time' || word.timeline !== undefined) && (fromFile ?? dataDir) !== undefined) {
    throw contradiction(typed, fromFile === undefined ? '--data-dir' : '--from-file');
  }
  if (word.kind === 'time') return { ...options, time: word.timeMs };
  if (word.timeline === undefined) return { ...options, revision: word.revision };
  if ((timeline ?? word.timeline) !== word.timeline) throw contradiction(typed, '--timeline');
  return { ...options, revision: word.revision, timeline: word.timeline };
}

function contradiction(typed: string, flag: string): UsageError {
  return new UsageError([
    {
      message: {
        en: `The point in time "${typed}" and ${flag} cannot be given together`,
        zh: `时间点 "${typed}" 与 ${flag} 不能同时使用`,
      },
      remedy: {
        en: 'Specify the point in time only once, and put -- before the name of the program.',
        zh: '请去掉其中一个，并在程序之前写 --。',
      },
    },
  ]);
}
