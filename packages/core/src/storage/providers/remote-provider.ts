import type { z } from 'zod';

/** How a flag of the command line sets one of a provider's own settings. */
export interface ProviderFlag {
  setting: string;
  /**
   * Maps each allowed value of the flag to the setting's value. Without a map, the flag's value is used as it is. `auto` leaves the setting
   * unset.
   */
  values?: Readonly<Record<string, string | boolean>>;
}

/** The description of an object storage provider that is available without loading its adapter. */
export interface RemoteProvider {
  /** The URL schemes of the provider, as in `s3://bucket/folder`. Messages show the first one. */
  schemes: readonly [string, ...string[]];
  /** Prefixes of the environment variables that hold the provider's credentials and endpoint, such as `AWS_`. */
  variables: readonly string[];
  /** The environment variables from which its client takes the region if no setting names one. */
  regionVariables?: readonly string[];
  /** The environment variable that keeps its client from asking the cloud's metadata service for credentials. */
  metadataVariable: string;
  /**
   * Returns the schema of the provider-specific settings. zod is passed in, so that help and shell completion can read the provider table
   * without loading zod.
   */
  settings: (zod: Pick<typeof z, 'boolean' | 'enum' | 'string'>) => z.ZodRawShape;
  /** The flags for those settings, by option name (`storeAddressing`). Flags of other providers are ignored. */
  flags: Readonly<Record<string, ProviderFlag>>;
  /** The path that may follow the host in an endpoint, if any. `shown` is its form in messages: `/<account>`. */
  endpointPath?: { pattern: RegExp; shown: string };
  /** The setting that distinguishes two buckets of the same name, such as Azure's `account`. It is absent if bucket names are unique. */
  placeSetting?: string;
}
