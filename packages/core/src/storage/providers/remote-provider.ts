import type { z } from 'zod';

/** How a flag of the command line sets one of a provider's own settings. */
export interface ProviderFlag {
  setting: string;
  /** The setting for each value of the flag; other values are refused. Absent: the value itself. `auto` never sets anything. */
  values?: Readonly<Record<string, string | boolean>>;
}

/** All that is known of a kind of object storage before its adapter is loaded. */
export interface RemoteProvider {
  /** Schemes of its locations, as in `s3://bucket/folder`. Messages show the first. */
  schemes: readonly [string, ...string[]];
  /** Beginnings of the names of the variables from which its credentials and its address are read. */
  variables: readonly string[];
  /** Its settings beside those that all have. zod is an argument, because help and completion read this table and must not wait for it. */
  settings: (zod: Pick<typeof z, 'boolean' | 'enum' | 'string'>) => z.ZodRawShape;
  /** The flags for its settings, by their names in the options of a command. Flags of other providers have no effect on it. */
  flags: Readonly<Record<string, ProviderFlag>>;
  /** The path that may follow the host in an endpoint. Absent: none. */
  endpointPath?: { pattern: RegExp; shown: string };
  /** The setting that tells two buckets of the same name apart, where their names are not unique. */
  placeSetting?: string;
}
