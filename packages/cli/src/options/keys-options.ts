import type { OptionsOf } from './define-command.ts';
import { bytes, choice, directory, duration, file, type Flag, type FlagSpec, text } from './flag.ts';
import { momentFlags } from './moment-options.ts';
import { repositoryFlags, DEFAULT_CLUSTER } from './repository-options.ts';

/** Defines a flag for a key, whose value is never trimmed. If the value is omitted, it is the empty string. */
function maybeEmpty(spec: FlagSpec): Flag<string | undefined> {
  return { ...text({ bare: '', form: 'verbatim', ...spec }), parse: (given) => given };
}

/** The flags that select keys, with etcdctl's semantics. Every command that reads keys from a past state has them. */
export const keysFlags = {
  prefix: maybeEmpty({
    section: 'keys',
    value: 'prefix',
    lineOnly: true,
    en: "all keys with this prefix ('' for every key); `KEY --prefix` works too",
    zh: '以此开头的所有 key；也可写作 `KEY --prefix`；为空则表示全部 key',
  }),
};

/** The flags that select the point in time to read. Unlike in `restore`, --before-delete without a value refers to the selected keys. */
export const readMomentFlags = {
  ...momentFlags,
  beforeDelete: maybeEmpty({
    section: 'point',
    value: 'key',
    conflicts: ['revision', 'time', 'snapshot', 'before-delete-prefix', 'before-delete-namespace'],
    en: "the revision just before this key's most recent deletion; without a value, the deletion of the keys that you read",
    zh: '该 key 最近一次被删除之前的最后一个 revision；不带值时指所读取的 key',
  }),
};

/**
 * The repository flags for commands in which `--prefix` selects keys. In other commands, `--prefix` is an alias of --cluster-name. In these
 * commands, that alias works only in environment variables and configuration files.
 */
export const repositoryFlagsBesideKeys = {
  ...repositoryFlags,
  clusterName: text({
    section: 'repository',
    value: 'name',
    aliases: ['store-prefix'],
    settingNames: ['prefix'],
    default: DEFAULT_CLUSTER,
    en: repositoryFlags.clusterName.en,
    zh: repositoryFlags.clusterName.zh,
  }),
};

/** Selects a file or data directory instead of a repository. */
export const fileSourceFlags = {
  fromFile: file({
    section: 'source',
    conflicts: ['data-dir', 'time', 'timeline', 'snapshot', 'allow-older'],
    en: 'read this file instead of a repository: an etcdctl snapshot, a full snapshot, or a copied db',
    zh: '读取该文件而不是仓库：`etcdctl snapshot save` 的文件、全量备份或拷贝的 db',
  }),
  dataDir: directory({
    section: 'source',
    conflicts: ['time', 'timeline', 'snapshot', 'allow-older'],
    en: 'read the data directory of a stopped etcd',
    zh: '读取已停止的 etcd 的数据目录',
  }),
};

const formats = choice(['simple', 'json', 'fields', 'yaml', 'wide'], {
  short: 'w',
  otherShort: 'o',
  aliases: ['write-out'],
  section: 'general',
  default: 'simple',
  en: 'output format, as in etcdctl (`json` uses base64). `yaml` prints Kubernetes objects as kubectl does, and so does `json` with --namespace, --kind or --object-name. `wide` prints objects as tables, which is the default on a terminal',
  zh: '与 etcdctl 相同的格式（json 中的 key 与 value 为 base64）；yaml，以及用 --namespace、--kind 或 --object-name 选择对象时的 json，按 kubectl 的形式显示对象；wide 以及终端上的默认格式把对象显示为表格',
});

/**
 * The output format of keys and values. The format `table` is accepted and treated as `simple`, because an environment variable or the
 * configuration file may set `table` for all commands.
 */
export const pairOutputFlags = {
  output: {
    ...formats,
    textOption: 'outputText',
    parse: (given: string) => formats.parse(given.toLowerCase() === 'table' ? 'simple' : given),
  },
};

/** The flags for the cache of databases that were restored to a past revision, which later commands can reuse. */
export const cacheFlags = {
  cacheDir: directory({
    section: 'source',
    defaultText: { en: 'etcd-ops in XDG_CACHE_HOME or ~/.cache', zh: 'XDG_CACHE_HOME 或 ~/.cache 下的 etcd-ops' },
    en: 'directory for caching restored databases, readable only by you; encrypted backups are cached only if this directory is in memory (tmpfs)',
    zh: '已恢复的数据库缓存在此供下次使用，仅本人可读；加密备份仅在该目录位于内存（tmpfs）时才缓存',
  }),
  cacheSize: bytes({
    section: 'source',
    default: 20_000_000_000,
    en: 'maximum size of the cache; 0 turns it off',
    zh: '缓存的总大小上限；0 表示不缓存',
  }),
  cacheAge: duration({
    section: 'source',
    default: '24h',
    en: 'delete cached databases that have not been used for this long',
    zh: '删除超过该时长未使用的缓存数据库',
  }),
};

export type FileSourceOptions = OptionsOf<typeof fileSourceFlags>;
export type CacheOptions = OptionsOf<typeof cacheFlags>;

/** Returns whether the first argument of `diff --from-file` is a point in time (`1h`, `184467`, `live`) rather than a key or a kind. */
export function namesMomentOfFile(word = ''): boolean {
  return /^\s*(?:[-\d]|(?:latest|live|now|today|yesterday)\b)/i.test(word);
}
