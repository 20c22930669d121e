import { asOfFlags } from '../options/as-of-option.ts';
import type { Flags, Suggestion } from '../options/define-command.ts';
import { ANY_VALUE } from '../options/flag-words.ts';
import { historyFlags } from '../options/history-options.ts';
import { BACKUPS_AND_ETCD } from '../options/inherited-flags.ts';
import { sshFlags } from '../options/ssh-options.ts';

const START = {
  startFiles: ANY_VALUE,
  startDataDir: ANY_VALUE,
  etcdImage: ANY_VALUE,
  owner: ANY_VALUE,
  memberConfig: ANY_VALUE,
};
/** Further flags that `recover` keeps when it suggests running the same action again. */
const REPEATED: Readonly<Record<string, Flags>> = {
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

/** Returns the flags that are copied from the running command when one of its messages suggests `recover`. */
export function inheritedByRecover({ action, isRepeated }: Suggestion): Flags {
  const { etcdUsername, etcdPasswordFile, ...connection } = BACKUPS_AND_ETCD;
  // `recover undo` needs no etcd user, and would fail if it got a user name without the password.
  const login = action === 'undo' ? {} : { etcdUsername, etcdPasswordFile };
  return { ...connection, ...login, ...sshFlags, ...(isRepeated ? REPEATED[action] : {}) };
}
