import type { SectionName } from '@etcd-ops/cli';

/** Flags with a common text in docs/COMMANDS.md, for commands that have all of them. Help describes each. */
export interface FlagFamily {
  /** Absent: flags of a single command. */
  readonly section?: SectionName;
  /** The flags as written, each with its value unless the next one has the same. */
  readonly flags: string;
  /** Meaning and defaults of all of them. */
  readonly text: string;
}

export const FLAG_FAMILIES: readonly FlagFamily[] = [
  {
    section: 'member',
    flags: '--cacert, --cert, --key <file>',
    text: 'CA, certificate and key on the nodes, for --start-files; restore itself connects to no etcd',
  },
  {
    section: 'etcd',
    flags: '--cacert, --cert, --key <file>',
    text: 'CA of the servers, client certificate, and its key (PEM)',
  },
  {
    section: 'etcd',
    flags: '--maintenance-username <name>, --maintenance-password-file <file>',
    text: 'etcd user with the role root for full snapshots and defragmentation; --etcd-username then only needs to read',
  },
  {
    section: 'etcd',
    flags: '--etcd-connection-timeout, --etcd-snapshot-timeout, --etcd-defrag-timeout <duration>',
    text: 'timeouts of a connection attempt (30s), a full snapshot (15m), and defragmenting a member (8m)',
  },
  {
    section: 'write',
    flags: '--write-username <name>, --write-password-file <file>',
    text: 'etcd user for writing the keys; needs read and write access to them',
  },
  {
    section: 'retention',
    flags: '--keep-hourly, --keep-daily, --keep-weekly, --keep-monthly, --keep-yearly <count>',
    text: 'keep the newest full of each of the last hours, days, weeks (from Monday), months or years with one, up to this number',
  },
  {
    section: 'schedule',
    flags: '--etcd-keep-history <duration>, --etcd-keep-revisions <revisions>',
    text: "compact etcd's own history that is in the backups, except this period or this many of the newest revisions (all: etcd or Kubernetes compacts)",
  },
  {
    section: 'encryption',
    flags: '--encryption-recipients <recipients>, --encryption-recipients-file <file>',
    text: 'encrypt to these age recipients (public keys age1...), whose identities alone can decrypt; the file has one per line, and is read at each backup, so rotation needs no restart',
  },
  {
    section: 'daemon',
    flags: '--nats-token-file <file>, --nats-user <text>, --nats-password-file, --nats-nkey, --nats-creds <file>',
    text: 'how to sign in to NATS: token, user and password, nkey seed, or credentials (.creds)',
  },
  {
    section: 'daemon',
    flags: '--nats-cacert, --nats-cert, --nats-key <file>',
    text: 'CA of NATS, client certificate, and its key (PEM)',
  },
  {
    section: 'finding',
    flags:
      '--nats-token-file <file>, --nats-user <text>, --nats-password-file, --nats-nkey, --nats-creds, --nats-cacert, --nats-cert, --nats-key <file>',
    text: 'how to sign in to that NATS, as for the other commands',
  },
  {
    section: 'ops',
    flags: '--nats-ops-user <text>, --nats-ops-password-file, --nats-ops-nkey, --nats-ops-creds <file>',
    text: 'how to sign in to this account',
  },
  {
    section: 'target',
    flags: '--to-cacert, --to-cert, --to-key <file>',
    text: 'CA of its servers, client certificate, and its key (PEM)',
  },
  {
    section: 'target',
    flags: '--to-etcd-username <name>, --to-etcd-password-file <file>, --to-etcd-password <password>',
    text: 'its user, like the flags without to-; needs read and write access to the mirrored keys and to /etcd-ops/mirror/',
  },
  {
    flags:
      '--keys-only, --count-only, --print-value-only, --limit <count>, --sort-by <KEY|CREATE|MODIFY|VERSION|VALUE>, --order <ASCEND|DESCEND>, --hex',
    text: 'as of `etcdctl get` (all keys, by KEY, ASCEND)',
  },
  {
    flags: '--max-age, --max-delta-age, --max-proof-age <duration>',
    text: 'maximum age of the newest full; of the newest backed-up change, unless etcd shows none since; of the newest proof',
  },
  {
    flags: '--to-dir <path>, --to-bucket <bucket>, --to-cluster-name <name>',
    text: 'place of the other tool, like the flags of `import` that begin with from- (--cluster-name)',
  },
  {
    section: 'files',
    flags: '--files-recipients <recipients>, --files-recipients-file <file>',
    text: 'age recipients of these files, different from those of the backup, or a file with one per line; required, because the files are always encrypted',
  },
  {
    flags: '--tls-ca, --tls-cert, --tls-key <file>',
    text: 'paths of CA, certificate and key on the NATS hosts; {name} is the node',
  },
];
