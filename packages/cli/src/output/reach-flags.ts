import { shellSurface } from '@etcd-ops/core';
import { asOfFlags } from '../options/as-of-option.ts';
import { currentCall } from '../options/call.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { flagsOf } from '../options/flag-index.ts';
import { ANY_VALUE, flagWords, withoutLogin } from '../options/flag-words.ts';
import type { Flag } from '../options/flag.ts';
import { historyFlags } from '../options/history-options.ts';
import { findingFlags, natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { sshFlags } from '../options/ssh-options.ts';

const clientFlags = Object.fromEntries(
  Object.entries(etcdFlags).filter(([name]) => !/^(?:maintenance|etcdSnapshot|etcdDefrag)/.test(name)),
);
const { clusterName: _, ...storeFlags } = repositoryFlags;
const { endpoints, cacert, cert, key } = etcdFlags;
const LOCATE_BACKUPS = { ...repositoryFlags, ...findingFlags };
const READ_BACKUPS = { ...LOCATE_BACKUPS, ...identityFlags };
const BACKUPS_AND_ETCD = { ...etcdFlags, ...READ_BACKUPS, ...natsFlags, ...natsOpsFlags };
const STORE_VIEW = { ...asOfFlags, ...destinationFlags };
const UNDO = {
  ...READ_BACKUPS,
  ...STORE_VIEW,
  encryptionConfig: ANY_VALUE,
  registryPrefix: ANY_VALUE,
  ...natsOpsFlags,
  ...clientFlags,
};
/** For each suggested command, the flags that it inherits from the current call. Unlisted commands inherit none. */
export const TAKEN: Readonly<Record<string, Record<string, Flag>>> = {
  backup: { ...READ_BACKUPS, ...etcdFlags },
  check: { ...READ_BACKUPS, ...natsOpsFlags, ...etcdFlags, ...sshFlags },
  cluster: { stateDir: ANY_VALUE, ...natsFlags },
  copy: LOCATE_BACKUPS,
  deleted: { ...READ_BACKUPS, ...STORE_VIEW, ...natsOpsFlags },
  fleet: { ...storeFlags, ...natsFlags, ...natsOpsFlags },
  gc: READ_BACKUPS,
  info: READ_BACKUPS,
  list: { ...LOCATE_BACKUPS, ...STORE_VIEW },
  members: BACKUPS_AND_ETCD,
  protect: LOCATE_BACKUPS,
  recover: { ...BACKUPS_AND_ETCD, ...sshFlags },
  restore: { ...READ_BACKUPS, ...STORE_VIEW },
  rollback: UNDO,
  snapshot: { ...READ_BACKUPS, ...etcdFlags },
  status: { ...READ_BACKUPS, ...natsOpsFlags, endpoints, cacert, cert, key },
  undelete: UNDO,
  unpin: LOCATE_BACKUPS,
  usage: { ...READ_BACKUPS, ...natsOpsFlags },
  verify: READ_BACKUPS,
};
/** Commands in a daemon's alerts keep only these flags, because they are also pasted on hosts without its files and its endpoint. */
const PORTABLE_FLAGS = /^(?:bucket|cluster-name|storage-provider|store-(?:folder|endpoint|region|account|addressing))$/;
const START = {
  startFiles: ANY_VALUE,
  startDataDir: ANY_VALUE,
  etcdImage: ANY_VALUE,
  owner: ANY_VALUE,
  memberConfig: ANY_VALUE,
};
/** Further flags that `recover` keeps when it suggests running the same action again. */
const REPEATED: Readonly<Record<string, Record<string, Flag>>> = {
  member: START,
  quorum: {
    ...START,
    ...historyFlags,
    ...asOfFlags,
    clientUrls: ANY_VALUE,
    dataDir: ANY_VALUE,
    fromDataDir: ANY_VALUE,
    tempDir: ANY_VALUE,
    pools: ANY_VALUE,
    timeline: ANY_VALUE,
  },
  cluster: { ...historyFlags, ...asOfFlags, tempDir: ANY_VALUE },
  undo: { tempDir: ANY_VALUE },
};

/**
 * Returns the flags of the current call that locate the cluster and its backups, without passwords. A suggested command gets them appended,
 * so that it can be pasted as it is. Environment variables need no repeating.
 * @param advised The arguments of the suggested command.
 */
export function reachFlags(advised: readonly string[] = [], call = currentCall()): string[] {
  const [command = 'members', action = ''] = advised;
  if (!Object.hasOwn(TAKEN, command)) return [];
  const isDaemon = (call.command === 'snapshot' && call.options['once'] !== true) || call.command === 'up';
  const isRepeated = command === 'recover' && call.command === command && call.argument === action;
  const taken = flagsOf({ flags: { ...TAKEN[command], ...(isRepeated ? REPEATED[action] : {}) } });
  return givenFlags((name) => {
    if (!taken.some((one) => one.name === name) || advised.includes(`--${name}`)) return false;
    if (isDaemon && !PORTABLE_FLAGS.test(name)) return false;
    // `recover undo` needs no etcd user, and would fail with one whose password is left out.
    return !(command === 'recover' && action === 'undo' && /^etcd-(?:username|password-file)$/.test(name));
  }, call);
}

/** Returns the wanted flags of a call's command line, without passwords. */
export function givenFlags(isWanted: (name: string) => boolean, call = currentCall()): string[] {
  return call.given.flatMap(({ named: { name, key: option, flag }, spelling, text }) => {
    if (flag.secret === 'whole' || !isWanted(name)) return [];
    if (flag.kind === 'boolean') {
      return text === 'true' || spelling.startsWith('--no-') ? spelling : `${spelling}=${text}`;
    }
    // A time such as `2h` would mean another moment when the command is pasted.
    if (flag.readTime !== undefined && !text.endsWith('Z')) return flagWords(call.options, { [option]: flag });
    return [`--${name}`, withoutLogin(option, flag, text)];
  });
}

/** The surface of this call's reports and failures. */
export const TERMINAL = shellSurface(reachFlags);
