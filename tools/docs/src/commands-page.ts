import { type Command, flagsOf, TASKS } from '@etcd-ops/cli';
import { FieldLists } from './field-list.ts';
import { flagLines } from './flag-text.ts';
import { JSON_FIELDS } from './json-fields.ts';
import { withPlaceholders } from './list-item.ts';
import { onlyShowsPlan, SharedFlags } from './shared-flags.ts';

const HEAD = `# Command-line reference

<!-- made by tools/docs/src/write-docs.ts -->

This command-line reference lists every command with its flags, their defaults in parentheses, and the fields of its JSON output. In a terminal, \`etcd-ops COMMAND -h\` shows examples and the most common flags, and \`--help-all\` shows all flags and exit codes. \`etcd-ops help all\` lists all commands and help topics, such as \`etcd-ops help storage\`.

**Flags.** Write a flag as \`--flag value\` or \`--flag=value\`, and a switch as \`--flag\`, \`--flag=false\` or \`--no-flag\`. For a list, separate the values with commas or repeat the flag. If you repeat any other flag, the last value is used, and etcd-ops prints a note if that value replaces a path, key or name. \`undelete\` and \`rollback\` reject a second selection of keys.

**Units.** Durations are written as \`10s\`, \`1m30s\`, \`7d\`, \`2w\`, \`1mo\` (30 days) or \`1y\` (365 days). Sizes are written as \`10485760\`, \`10MB\` or \`10Mi\`. Times are written as \`10m\` (ten minutes ago), \`yesterday 14:00\` or \`2026-11-20T06:00:00Z\`. See [all time formats, and how commands find a cluster](operations/naming.md).

**etcdctl compatibility.** \`etcd-ops snapshot restore FILE\` is the same as \`restore --from-file FILE\`, and \`snapshot status FILE\` is the same as \`inspect FILE\`. If you pass a flag that only etcdctl has, etcd-ops reports it.

**Values.** Spaces, quotes and line breaks around a value are removed, except in passwords and keys. Text files must be encoded in UTF-8, or in UTF-16 with a byte-order mark; their comments may be in another encoding. Certificates must be in PEM format. \`~\` means your home directory, also in environment variables and configuration files. \`--bucket\` accepts a local directory, a bucket name, or a URL that also selects the provider: \`s3://bucket/folder\`, \`oss://bucket/folder\`, \`az://container/folder\`, \`gs://bucket/folder\` or \`file:///folder\`. Other ways of naming a bucket, such as a cloud host name or an ARN, are rejected, and the error shows the URL to use. The exception is a local directory of that name that already contains backups.

**Environment variables and the configuration file.** You can also set a flag with an [environment variable](SETTINGS.md), such as \`ETCD_OPS_DATA_DIR\` for \`--data-dir\`, or in a YAML configuration file. The order of precedence, from highest to lowest, is: the flag, the environment variable, the configuration file, \`--preset\`, and the default. Pass the file with \`--config\` or \`ETCD_OPS_CONFIG\`. Its keys are flag names. Top-level keys apply to every command, and keys under a command's name apply only to that command:

\`\`\`yaml
bucket: /var/backups/etcd
snapshot:
  endpoints: [https://10.0.0.1:2379, https://10.0.0.2:2379]
  max-backups: 480
\`\`\`

A few flags share a name with a setting of the daemon, but mean something else. For example, \`--cert\` is a client certificate for the daemon, and etcd's own certificate for \`restore --start-files\`. You can set such a flag only on the command line or under its command's name.

The configuration file cannot contain passwords or \`--yes\`. Unknown keys and flags are rejected, and the error suggests the most similar valid name. [Your editor can autocomplete and validate the file](operations/naming.md#settings-in-an-editor).

If you configure no etcd connection at all, etcd-ops uses etcdctl's environment variables and prints a note on standard error. These variables are \`ETCDCTL_ENDPOINTS\`, \`ETCDCTL_CACERT\`, \`ETCDCTL_CERT\`, \`ETCDCTL_KEY\`, \`ETCDCTL_USER\` and \`ETCDCTL_PASSWORD\`. They are not used if the repository contains backups of a cluster with different endpoints. This check requires the store to be reachable at start-up. Flags and \`ETCD_OPS_\` environment variables have no such requirement.

**Output.** Results go to standard output. Logs, progress and errors go to standard error. \`-o json\` prints one JSON document. In the field lists on this page, \`x[]\` is a list, \`x {a, b}\` is an object with the fields \`a\` and \`b\`, and \`x.*\` is an object with arbitrary keys. Fields without a value are omitted. Later versions only add fields, so scripts should ignore fields that they do not know.

Revisions, sizes and counts are numbers. The IDs of clusters, members and leases are lower-case hexadecimal strings. Times are in RFC 3339 format, and fields that end in \`Ms\` are milliseconds. Fields with self-explanatory names are not described. The following fields have the same meaning in all commands:

- \`bytes\`: the size in the store, after compression and encryption
- \`cluster\`: the name of the cluster, which is also the name of its repository
- \`compactRevision\`: the revision up to which the history is compacted, or -1 if it is not compacted
- \`dryRun, isPlan\`: true if the command only showed a plan and changed nothing
- \`hash, hashKv\`: the hash of all key versions, computed as etcd computes it
- \`incomplete, damaged, foreign\`: backups with a missing data or manifest file; backups that cannot be read; and files of other programs, which etcd-ops never modifies
- \`key\`: the name of an object in the store, or an etcd key. Bytes that are not valid text are escaped as in \`\\x2f...\`, and every command accepts this form
- \`latestObserved, reached, observedAt\`: a time at which the revision is known to have existed, if one was recorded
- \`restoreMs\`: the duration of the latest test restore
- \`things\`: the number of objects, counting a full snapshot and its manifest as one

**Progress.** \`--progress json\` prints one line per second: \`{"progress":{"phase","bytesDone","bytesTotal","bytesPerSecond","etaSeconds"}}\`. While the total is unknown, \`bytesTotal\` is 0 and \`etaSeconds\` is omitted. The phase \`store\` covers any other access to a remote store that takes more than two seconds. With \`-o json\`, and in commands that have no \`--progress\` flag, this phase is by default shown only on a terminal. The phase \`store-outage\` is printed once, when a restore starts waiting for an unreachable store.

**Errors** are printed in English or Chinese, depending on \`LC_ALL\`, \`LC_MESSAGES\` or \`LANG\`. Chinese errors also include the English message. With \`-o json\`, an error is one line on standard error, and is always in English: \`{"error":{"code","exitCode","message","why","remedy","retriable"}}\`. For another language, the field \`localized\` adds \`language\`, \`message\`, \`why\` and \`remedy\`. The field \`cleanUp\` lists any failures during the clean-up after the error. The field \`problems\` lists each mistake in the command line or configuration file, with a \`message\` and a \`remedy\`. Results that were printed before the error remain on standard output. See [exit codes and errors](operations/failures.md).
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
    `Every command takes \`--config\`. Commands that print results take \`--output\` (\`-o\`), and long-running commands take \`--progress\`. Commands that work on a cluster take \`--verbose\`, and commands that ask for confirmation take \`--yes\` (\`-y\`). \`--dry-run\` (also \`--plan\`) shows what would be done without changing anything, in these commands: ${planning.join(', ')}. The following flags are shared by several commands, and are not repeated under each command. To see which of them a command accepts, run the command with \`--help-all\`.`,
    '',
    ...shared.lines,
    '',
    `**Aliases.** These are alternative names, which \`--help-all\` shows next to the main name of the flag: ${codeList(spellings)}.`,
    '',
    ...unneededList(commands),
  ];
}

/** Lists the flags that are accepted but ignored, so that scripts written for other tools keep working. */
function unneededList(commands: readonly Command[]): string[] {
  const takers = commands.filter((command) => flagsOf(command).some(({ flag }) => flag.kind === 'unneeded'));
  const names = takers.flatMap(flagsOf).flatMap(({ name, flag }) => (flag.kind === 'unneeded' ? [name] : []));
  return [
    `**Flags of other tools.** For compatibility, the commands ${takers.map(({ name }) => name).join(', ')} accept these flags, ignore them, and log the reason: ${codeList([...new Set(names)])}.`,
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
