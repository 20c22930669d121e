import { type LocalizedText, shellLine, UsageError } from '@etcd-ops/texts';
import { beforeDashes, HELP_FLAGS } from './read-arguments.ts';

export interface Respelt {
  readonly args: readonly string[];
  readonly note?: LocalizedText;
}

/** Commands of etcdctl and etcdutl that etcd-ops does not provide. */
const ETCDCTL_COMMANDS: ReadonlySet<string> = new Set(
  'alarm auth check compact compaction defrag del downgrade elect endpoint hashkv lease lock make-mirror member migrate move-leader put role set txn user watch'.split(
    ' ',
  ),
);

const EQUIVALENT_COMMANDS: Readonly<Record<string, string>> = {
  alarm: 'recover space',
  compaction: 'recover space',
  defrag: 'recover space',
  endpoint: 'members',
  hashkv: 'members --hash',
  'make-mirror': 'mirror',
  member: 'members',
  migrate: 'v2 migrate',
  'move-leader': 'members move-leader',
  set: 'help changes',
};

/**
 * Rewrites a command line in etcdctl's style into that of etcd-ops. For example, `snapshot restore FILE` becomes `restore --from-file
 * FILE`, and `snapshot status FILE` becomes `inspect FILE`. For unsupported commands, the error names the alternative.
 */
export function respell(args: readonly string[], isOwnCommand: (name: string) => boolean): Respelt {
  const snapshotAt = beforeDashes(args).findIndex(
    (argument, index) => argument === 'snapshot' && /^(save|restore|status)$/.test(args[index + 1] ?? ''),
  );
  if (snapshotAt >= 0) return respellSnapshot(args, snapshotAt);
  const [first, ...rest] = args;
  if (first === 'member' && rest[0] === 'list') return { args: ['members', ...rest] };
  if (first?.startsWith('-') === true) return withCommandFirst(args, isOwnCommand);
  if (first === undefined || isOwnCommand(first) || !ETCDCTL_COMMANDS.has(first)) return { args };
  const equivalent = EQUIVALENT_COMMANDS[first];
  throw new UsageError([
    {
      message: { en: `${first} is a command of etcdctl`, zh: `${first} 是 etcdctl 的命令` },
      remedy: {
        en: `${equivalent === undefined ? 'Run' : `Run etcd-ops ${equivalent}, or`} etcdctl ${first} ...; \`etcd-ops help all\` lists the commands of etcd-ops.`,
        zh: `请用 ${equivalent === undefined ? '' : `etcd-ops ${equivalent}，或 `}etcdctl ${first} ...；\`etcd-ops help all\` 列出 etcd-ops 的全部子命令。`,
      },
    },
  ]);
}

/**
 * Moves the command name to the front of the arguments, because etcdctl and kubectl allow flags before the command. A word directly after a
 * flag may be that flag's value. A word in that position is therefore treated as the command only if no other word is a command name.
 */
function withCommandFirst(args: readonly string[], isOwnCommand: (name: string) => boolean): Respelt {
  if (/^(?:-[hv]|--help|--help-all|--version)$/.test(args[0]!)) return { args };
  const commandIndexes = [...args.keys()].filter((index) => isOwnCommand(args[index]!) || args[index] === 'member');
  // The pattern matches a flag without an attached `=value`.
  const at = commandIndexes.find((index) => !/^-[^=]*$/.test(args[index - 1]!)) ?? commandIndexes[0];
  if (at === undefined) return { args };
  // Keep the positional arguments before the flags. After a flag such as --prefix, an argument could be mistaken for the flag's value.
  const dashesAt = beforeDashes(args).length;
  return at > dashesAt
    ? { args }
    : respell([...args.slice(at, dashesAt), ...args.slice(0, at), ...args.slice(dashesAt)], isOwnCommand);
}

/** Handles `snapshot save`, `snapshot restore` and `snapshot status`. `at` is the index of the word `snapshot`. */
function respellSnapshot(args: readonly string[], at: number): Respelt {
  const verb = args[at + 1];
  const before = args.slice(0, at);
  const [file, ...behind] = args.slice(at + 2);
  const hasFile = file !== undefined && !file.startsWith('-');
  const rest = [...before, ...(hasFile ? behind : args.slice(at + 2))];
  if (verb === 'save') {
    const saved = shellLine([hasFile ? file : 'snapshot.db']);
    throw new UsageError([
      {
        message: {
          en: 'etcd-ops keeps backups in a repository, not in single files',
          zh: 'etcd-ops 把备份保存在仓库中，而不是单个文件',
        },
        remedy: {
          en: `\`etcd-ops restore --to-file ${saved}\` writes a snapshot file from the backups. If there are no backups yet, first run etcd-ops snapshot --once --bucket <folder> with the same flags.`,
          zh: `\`etcd-ops restore --to-file ${saved}\` 可从备份写出这样的文件。若还没有备份，请先运行 etcd-ops snapshot --once --bucket <目录>，其余参数不变。`,
        },
      },
    ]);
  }
  const fileOrPlaceholder = hasFile ? file : '<file>';
  const command = verb === 'restore' ? ['restore', '--from-file', fileOrPlaceholder] : ['inspect', fileOrPlaceholder];
  if (!hasFile) {
    const help = rest.filter((argument) => HELP_FLAGS.has(argument));
    if (help.length > 0) return { args: [command[0]!, ...help] };
    throw new UsageError([
      {
        message: { en: `snapshot ${verb} needs a file`, zh: `snapshot ${verb} 需要一个文件` },
        remedy: { en: `Run etcd-ops ${command.join(' ')}.`, zh: `请写 etcd-ops ${command.join(' ')}。` },
      },
    ]);
  }
  const interpreted = `etcd-ops ${command.join(' ')}`;
  return {
    args: [...command, ...rest],
    note: {
      en: `snapshot ${verb} ${file} is interpreted as: ${interpreted} ...`,
      zh: `snapshot ${verb} ${file} 视为：${interpreted} ...`,
    },
  };
}
