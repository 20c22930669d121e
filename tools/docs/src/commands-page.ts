import { type Command, flagsOf, TASKS } from '@etcd-ops/cli';
import { FieldLists } from './field-list.ts';
import { flagLines } from './flag-text.ts';
import { JSON_FIELDS } from './json-fields.ts';
import { withPlaceholders } from './list-item.ts';
import { onlyShowsPlan, SharedFlags } from './shared-flags.ts';

const HEAD = `# Commands

<!-- made by tools/docs/src/write-docs.ts -->

Flags with their defaults, and JSON fields. \`etcd-ops COMMAND -h\` shows examples and the common flags on one screen, and \`--help-all\` shows all flags and exit codes. \`etcd-ops help all\` lists the commands, and the topics for shared flags, such as \`etcd-ops help storage\`.

**Flags** are written \`--flag value\` or \`--flag=value\`; switches \`--flag\`, \`--flag=false\` or \`--no-flag\`. Lists are comma separated and may be repeated. Of any other flag the last value counts, and a note names a path, key or name that it replaces; a second selection for \`undelete\` or \`rollback\` is refused. Durations: \`10s\`, \`1m30s\`, \`7d\`, \`2w\`, \`1mo\` (30 days), \`1y\` (365 days); sizes: \`10485760\`, \`10MB\`, \`10Mi\`; times: \`10m\`, \`yesterday 14:00\`, \`2026-11-20T06:00:00Z\` ([all forms, and how a cluster is found](operations/naming.md)).

**etcdctl's spelling** works for \`snapshot restore FILE\` (\`restore --from-file FILE\`) and \`snapshot status FILE\` (\`inspect FILE\`); flags that only etcdctl has are reported.

**Values.** Spaces, quotes and line ends around a value are removed, except for passwords and keys. Text files may be UTF-8 or UTF-16; other encodings are refused. \`~\` is the home folder, also in variables and files. \`--bucket\` takes a folder, a bucket name, or a URL that also selects the provider: \`s3://bucket/folder\`, \`oss://bucket/folder\`, \`az://container/folder\`, \`gs://bucket/folder\`, \`file:///folder\`. A text that looks like a store, such as a cloud's host name or an ARN, is refused with the URL to write, unless a folder of that name holds backups already.

**Sources.** A flag overrides its variable (of \`--data-dir\`: \`ETCD_OPS_DATA_DIR\`), the variable the configuration file, the file \`--preset\`, and that the default. \`--config\` or \`ETCD_OPS_CONFIG\` names the YAML file. Its keys are flag names, for every command or below the name of one:

\`\`\`yaml
bucket: /var/backups/etcd
snapshot:
  endpoints: [https://10.0.0.1:2379, https://10.0.0.2:2379]
  max-backups: 480
\`\`\`

Passwords and \`--yes\` are not allowed in it. Unknown keys and flags are refused with the nearest valid name. [Editors can complete and check the file](operations/naming.md#settings-in-an-editor).

Without any etcd setting, \`ETCDCTL_ENDPOINTS\`, \`ETCDCTL_CACERT\`, \`ETCDCTL_CERT\`, \`ETCDCTL_KEY\`, \`ETCDCTL_USER\` and \`ETCDCTL_PASSWORD\` apply, with a note on standard error, unless the repository holds backups of a cluster at other endpoints. That needs the store at the start; flags and \`ETCD_OPS_\` variables do not.

**Output.** Data goes to standard output; logs, progress and errors to standard error. \`-o json\` prints one document; below, \`x[]\` is a list, \`x {a, b}\` an object, \`x.*\` one with any keys. Fields without a value are absent. Later versions only add fields, so ignore unknown ones. Revisions, sizes and counts are numbers; ids of clusters, members and leases are lower-case hex strings; times are RFC 3339; \`...Ms\` are milliseconds. Fields with clear names have no description, and neither have these:

- \`bytes\`: as stored, compressed and encrypted
- \`cluster\`: name of the repository
- \`compactRevision\`: history is compacted up to here; -1: not compacted
- \`dryRun, isPlan\`: true: nothing was changed
- \`hash, hashKv\`: etcd's own hash of its rows
- \`incomplete, damaged, foreign\`: objects without their other half, unreadable objects, and files of other programs, which are never touched
- \`key\`: an object of the store, or a key of etcd: bytes that are no text as \`\\x2f...\`, which every command accepts
- \`latestObserved, reached, observedAt\`: time by which the revision existed, where recorded
- \`restoreMs\`: duration of the newest test restore
- \`things\`: number of objects, with a full and its manifest as one

**Progress.** \`--progress json\` prints one line per second: \`{"progress":{"phase","bytesDone","bytesTotal","bytesPerSecond","etaSeconds"}}\`. While unknown, \`bytesTotal\` is 0 and \`etaSeconds\` absent. The phase \`store\` stands for any other use of a remote store that takes over two seconds. With \`-o json\`, and in commands that lack \`--progress\`, only a terminal shows it by default. The phase \`store-outage\` is printed once, when a restore begins to wait for its store.

**Errors** are in English or Chinese, as \`LC_ALL\`, \`LC_MESSAGES\` or \`LANG\` say; Chinese ones include the English message. With \`-o json\` an error is one line on standard error, always in English: \`{"error":{"code","exitCode","message","why","remedy","retriable"}}\`. \`localized\` adds \`language\`, \`message\`, \`why\` and \`remedy\` for another language; \`cleanUp\` lists what failed in the clean-up afterwards; \`problems\` lists each mistake of a command line or configuration file with \`message\` and \`remedy\`. Data printed before the error remains on standard output. [Exit codes and failures](operations/failures.md).
`;

/** Returns docs/COMMANDS.md. */
export function commandsPage(commands: readonly Command[]): string {
  const shared = new SharedFlags(commands);
  const fieldLists = new FieldLists();
  const byTask = Map.groupBy(commands, ({ task }) => task);
  return [
    HEAD,
    ...sharedPart(shared, commands),
    ...[...byTask].flatMap(([task, members]) => [
      `## ${TASKS[task].en}`,
      '',
      ...members.flatMap((command) => commandItem(command, shared, fieldLists)),
      '',
    ]),
  ].join('\n');
}

/** Pages that explain a command at length. */
const GUIDES: Readonly<Record<string, string>> = {
  restore: 'operations/restore.md',
  ensure: 'operations/ensure.md',
  undelete: 'operations/undelete.md',
  rollback: 'operations/rollback.md',
  mirror: 'operations/mirror.md',
  recover: 'RUNBOOKS.md#the-cluster',
  v2: 'operations/maintenance.md#keys-of-the-old-v2-api-v2',
  members: 'operations/maintenance.md#health-of-all-members-members',
  at: 'operations/at.md',
  get: 'operations/moments.md#what-were-the-keys-and-values',
  history: 'operations/moments.md#what-changed-and-when',
  usage: 'operations/moments.md#what-fills-the-database',
  ui: 'operations/console.md',
  'ui-user': 'operations/console.md',
  check: 'operations/monitoring.md#check-everything-check',
  verify: 'operations/proofs.md#what-proof-means',
  compact: 'operations/chains.md#shorter-chains-compact',
  merge: 'operations/chains.md#merging-deltas',
  gc: 'operations/retention.md#choose-a-policy',
  pin: 'operations/retention.md#keep-this-state',
  unpin: 'operations/retention.md#keep-this-state',
  copy: 'operations/copies.md#copies-copy',
  import: 'operations/copies.md#backups-of-other-tools',
  export: 'operations/copies.md#move-from-another-tool',
  up: 'operations/fleet.md#many-clusters-up',
  apply: 'operations/fleet.md#services-as-processes',
  service: 'SETTINGS.md',
  cluster: 'operations/fleet.md#clusters-at-run-time-cluster',
  fleet: 'operations/fleet.md#nats-is-lost',
};

function commandItem(command: Command, shared: SharedFlags, fieldLists: FieldLists): string[] {
  const { name, summary, argument } = command;
  const shown = argument === undefined ? name : `${name} <${argument.name}>`;
  const choices = argument?.choices === undefined ? '' : `; \`<${argument.name}>\`: ${argument.choices.join(', ')}`;
  const guide = GUIDES[name] === undefined ? '' : `; [guide](${GUIDES[name]})`;
  return [
    `- **\`${shown}\`**: ${withPlaceholders(summary.en)}${choices}${guide}`,
    ...flagLines(shared.othersOf(command)).map((line) => `  ${line}`),
    ...jsonDocuments(command, fieldLists).map((line) => `  ${line}`),
  ];
}

function sharedPart(shared: SharedFlags, commands: readonly Command[]): string[] {
  const planning = commands.filter((command) => flagsOf(command).some(onlyShowsPlan)).map(({ name }) => name);
  const flags = commands.flatMap(flagsOf);
  const names = new Set(flags.map(({ name }) => name));
  const spellings = [...new Set(flags.flatMap(({ flag }) => flag.aliases ?? []))].filter((alias) => !names.has(alias));
  return [
    '## Shared flags',
    '',
    `Every command takes \`--config\`; those that print data take \`--output\` (\`-o\`), slow ones \`--progress\`, those that work on a cluster \`--verbose\`, those that ask for confirmation \`--yes\` (\`-y\`). \`--dry-run\` (also \`--plan\`) shows what would be done, and changes nothing: ${planning.join(', ')}. Below, commands name only the flags of their own; their \`--help-all\` lists which of these they take, too:`,
    '',
    ...shared.lines,
    '',
    `**Other spellings**, which \`--help-all\` names beside their flag: ${codeList(spellings)}.`,
    '',
    ...unneededList(commands),
  ];
}

/** Lists the flags that scripts for other tools may pass: accepted and ignored, with a log line that says why. */
function unneededList(commands: readonly Command[]): string[] {
  const takers = commands.filter((command) => flagsOf(command).some(({ flag }) => flag.kind === 'unneeded'));
  const names = takers.flatMap(flagsOf).flatMap(({ name, flag }) => (flag.kind === 'unneeded' ? [name] : []));
  return [
    `**Flags of other tools**, which ${takers.map(({ name }) => name).join(', ')} accept without effect; a log line says why: ${codeList([...new Set(names)])}.`,
    '',
  ];
}

function jsonDocuments({ name }: Command, fieldLists: FieldLists): string[] {
  return (JSON_FIELDS[name] ?? []).flatMap((document) => {
    const fields = fieldLists.linesOf(name, document);
    if (typeof fields === 'string') return [`- ${document.title}: ${fields}`];
    return [`- ${document.title}:`, ...fields.map((line) => `  ${line}`)];
  });
}

function codeList(names: readonly string[]): string {
  return `\`${names.map((name) => `--${name}`).join(', ')}\``;
}
