import { withoutCredentials } from '@etcd-ops/bus';
import { flagName, type Flags } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { fileSourceFlags } from '../options/keys-options.ts';
import { layoutFlags } from '../options/layout-options.ts';
import { liveFlags } from '../options/live-options.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

// The name of the user may contain the password.
const { endpoints, cacert, cert, key: keyFile } = liveFlags;

const ETCD_FLAGS: Flags = { endpoints, cacert, cert, key: keyFile };

const SOURCE_FLAGS: Flags = {
  ...fileSourceFlags,
  ...repositoryFlags,
  ...destinationFlags,
  ...layoutFlags,
  ...identityFlags,
  ...ETCD_FLAGS,
};

/** Returns the flags with which another command reads the same source. None of them contains a secret. */
export function sourceFlagsOf(options: Readonly<Record<string, unknown>>): string[] {
  return flagsOf(options, SOURCE_FLAGS);
}

/** Returns the flags with which another command reaches the same running cluster. None of them contains a secret. */
export function etcdFlagsOf(options: object): string[] {
  return flagsOf(options, ETCD_FLAGS);
}

/** Returns the flags with which another command reaches the same fleet. None of them contains a secret. */
export function fleetFlagsOf({ nats = [], ...options }: { nats?: readonly string[] }): string[] {
  return flagsOf({ ...options, nats: nats.map(withoutCredentials) }, { ...natsFlags, ...natsOpsFlags });
}

/** Returns the flags that gave these options, without those that are at their default. */
export function flagsOf(options: object, flags: Flags = SOURCE_FLAGS): string[] {
  return Object.entries(flags).flatMap(([key, { defaultValue }]) => {
    const value = (options as Readonly<Record<string, unknown>>)[key];
    if (value === undefined || value === false || value === defaultValue) return [];
    const name = `--${flagName(key)}`;
    if (value === true) return [name];
    return (Array.isArray(value) ? value : [value]).flatMap((one) => [name, String(one)]);
  });
}
