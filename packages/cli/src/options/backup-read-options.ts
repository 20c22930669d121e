import { asOfFlags } from './as-of-option.ts';
import { destinationFlags } from './destination-option.ts';
import { repositoryFlagsBesideKeys } from './keys-options.ts';
import { adoptingFlags } from './layout-options.ts';
import { findingDaemonFlags } from './nats-options.ts';
import { identityFlags } from './packing-options.ts';

/** The flags that find and decrypt the backups, for the commands that read keys from them. */
export const backupReadFlags = {
  ...identityFlags,
  ...repositoryFlagsBesideKeys,
  ...asOfFlags,
  ...findingDaemonFlags,
  ...destinationFlags,
  ...adoptingFlags,
};
