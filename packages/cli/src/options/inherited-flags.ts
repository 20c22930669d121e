/** Groups of flags for the `inherits` of command definitions. Only their keys matter. */
import { asOfFlags } from './as-of-option.ts';
import { destinationFlags } from './destination-option.ts';
import { etcdFlags } from './etcd-options.ts';
import { ANY_VALUE } from './flag-words.ts';
import { findingFlags, natsFlags, natsOpsFlags } from './nats-options.ts';
import { identityFlags } from './packing-options.ts';
import { repositoryFlags } from './repository-options.ts';

export const LOCATE_BACKUPS = { ...repositoryFlags, ...findingFlags };
export const READ_BACKUPS = { ...LOCATE_BACKUPS, ...identityFlags };
export const BACKUPS_AND_ETCD = { ...etcdFlags, ...READ_BACKUPS, ...natsFlags, ...natsOpsFlags };
/** These flags select another store of the cluster, or an earlier version of the store. */
export const STORE_VIEW = { ...asOfFlags, ...destinationFlags };

const clientFlags = Object.fromEntries(
  Object.entries(etcdFlags).filter(([name]) => !/^(?:maintenance|etcdSnapshot|etcdDefrag)/.test(name)),
);

/** These flags let a command write keys from the backups to the running cluster. */
export const WRITE_BACK = {
  ...READ_BACKUPS,
  ...STORE_VIEW,
  encryptionConfig: ANY_VALUE,
  registryPrefix: ANY_VALUE,
  ...natsOpsFlags,
  ...clientFlags,
  ssh: ANY_VALUE,
  sudoPasswordFile: ANY_VALUE,
};
