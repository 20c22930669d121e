import type { SectionName } from '@etcd-ops/cli';

/**
 * A group of flags that share one description in docs/COMMANDS.md, if a command has all of them. `--help` describes each flag separately.
 */
export interface FlagFamily {
  /** The help section of the flags. It is absent if the flags belong to a single command. */
  readonly section?: SectionName;
  /** The flags as the page shows them. Each is followed by its value, unless the next flag takes the same value. */
  readonly flags: string;
  /** The meaning and defaults of all these flags. */
  readonly text: string;
}

export const FLAG_FAMILIES: readonly FlagFamily[] = [
  {
    section: 'member',
    flags: '--cacert, --cert, --key <file>',
    text: 'paths of the CA, certificate and key on the etcd hosts, for --start-files; restore itself does not connect to etcd',
  },
  {
    section: 'etcd',
    flags: '--cacert, --cert, --key <file>',
    text: 'CA certificate of the etcd servers, client certificate, and client key (PEM)',
  },
  {
    section: 'etcd',
    flags: '--maintenance-username <name>, --maintenance-password-file <file>',
    text: 'etcd user with the role root for full snapshots and defragmentation; --etcd-username then needs only read access',
  },
  {
    section: 'etcd',
    flags: '--etcd-connection-timeout, --etcd-snapshot-timeout, --etcd-defrag-timeout <duration>',
    text: 'timeouts of a connection attempt (30s), a full snapshot (15m), and defragmenting a member (8m)',
  },
  {
    section: 'write',
    flags: '--write-username <name>, --write-password-file <file>',
    text: 'etcd user for writing the keys; needs read and write access to those keys',
  },
  {
    section: 'retention',
    flags: '--keep-hourly, --keep-daily, --keep-weekly, --keep-monthly, --keep-yearly <count>',
    text: 'for the last N hours, days, weeks, months or years that have a full snapshot, keep the latest full snapshot of each; weeks begin on Monday',
  },
  {
    section: 'schedule',
    flags: '--etcd-keep-history <duration>, --etcd-keep-revisions <revisions>',
    text: "compact etcd's history once it is backed up, keeping this period or this many of the latest revisions (off, which leaves compaction to etcd or Kubernetes)",
  },
  {
    section: 'encryption',
    flags: '--encryption-recipients <recipients>, --encryption-recipients-file <file>',
    text: 'encrypt backups with these age public keys (age1...), so that only the matching private keys can decrypt them; the file has one key per line and is read for each backup, so key rotation needs no restart',
  },
  {
    section: 'daemon',
    flags: '--nats-token-file <file>, --nats-user <text>, --nats-password-file, --nats-nkey, --nats-creds <file>',
    text: 'credentials for NATS: a token, a user and password, an nkey seed, or a .creds file',
  },
  {
    section: 'daemon',
    flags: '--nats-cacert, --nats-cert, --nats-key <file>',
    text: 'CA certificate of NATS, client certificate, and client key (PEM)',
  },
  {
    section: 'finding',
    flags:
      '--nats-token-file <file>, --nats-user <text>, --nats-password-file, --nats-nkey, --nats-creds, --nats-cacert, --nats-cert, --nats-key <file>',
    text: 'credentials and TLS files for NATS, with the same meaning as in the other commands',
  },
  {
    section: 'ops',
    flags: '--nats-ops-user <text>, --nats-ops-password-file, --nats-ops-nkey, --nats-ops-creds <file>',
    text: 'credentials for the NATS account OPS',
  },
  {
    section: 'target',
    flags: '--to-cacert, --to-cert, --to-key <file>',
    text: 'CA certificate of the target etcd, client certificate, and client key (PEM)',
  },
  {
    section: 'target',
    flags: '--to-etcd-username <name>, --to-etcd-password-file <file>, --to-etcd-password <password>',
    text: 'user and password for the target etcd; the user needs read and write access to the mirrored keys and to /etcd-ops/mirror/',
  },
  {
    flags:
      '--keys-only, --count-only, --print-value-only, --limit <count>, --sort-by <KEY|CREATE|MODIFY|VERSION|VALUE>, --order <ASCEND|DESCEND>, --hex',
    text: 'the same as in `etcdctl get` (by default all keys, sorted by KEY in ASCEND order)',
  },
  {
    flags: '--max-age, --max-delta-age, --max-proof-age <duration>',
    text: 'maximum age of the latest full snapshot, of the latest backed-up change (ignored if etcd has not changed since), and of the latest test restore',
  },
  {
    flags: '--to-dir <path>, --to-bucket <bucket>, --to-cluster-name <name>',
    text: 'where to write the backups for the other tool, like the --from- flags of `import` (the name defaults to --cluster-name)',
  },
  {
    section: 'files',
    flags: '--files-recipients <recipients>, --files-recipients-file <file>',
    text: 'age public keys that encrypt the host files, or a file with one key per line; they must differ from the keys of the etcd backups, and are required because host files are always encrypted',
  },
  {
    flags: '--tls-ca, --tls-cert, --tls-key <file>',
    text: 'paths of the CA, certificate and key on the NATS hosts; {name} is replaced with the name of the node',
  },
];
