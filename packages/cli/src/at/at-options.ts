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

/** Parses the argument of `etcd-ops at` that selects the point in time, such as a time or a revision, and merges it into the options. */
export async function withMomentWord(options: AtOptions, typed: string | undefined): Promise<AtOptions> {
  if (typed === undefined) return options;
  const momentFlag = MOMENT_FLAGS.find((key) => options[key] !== undefined);
  if (momentFlag !== undefined) throw conflictError(typed, `--${flagName(momentFlag)}`);
  const parsed = await readMomentWord(typed, options);
  if (parsed.kind === 'latest') return options;
  if (parsed.kind === 'snapshot') return { ...options, snapshot: parsed.key };
  if (parsed.kind === 'live') {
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
  // A time or a timeline needs a repository. A single file or data directory has neither.
  if ((parsed.kind === 'time' || parsed.timeline !== undefined) && (fromFile ?? dataDir) !== undefined) {
    throw conflictError(typed, fromFile === undefined ? '--data-dir' : '--from-file');
  }
  if (parsed.kind === 'time') return { ...options, time: parsed.timeMs };
  if (parsed.timeline === undefined) return { ...options, revision: parsed.revision };
  if ((timeline ?? parsed.timeline) !== parsed.timeline) throw conflictError(typed, '--timeline');
  return { ...options, revision: parsed.revision, timeline: parsed.timeline };
}

function conflictError(typed: string, flag: string): UsageError {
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
