import type { z } from 'zod';

/** Defines how a command-line flag sets a provider-specific setting. */
export interface ProviderFlag {
  setting: string;
  /**
   * Maps each allowed value of the flag to the setting's value. Without a map, the flag's value is used as it is. `auto` leaves the setting
   * unset.
   */
  values?: Readonly<Record<string, string | boolean>>;
}

/** Describes an object storage provider. The description can be used without loading the provider's adapter. */
export interface RemoteProvider {
  /** The URL schemes of the provider, as in `s3://bucket/folder`. Messages show the first one. */
  schemes: readonly [string, ...string[]];
  /** Prefixes of the environment variables that hold the provider's credentials and endpoint, such as `AWS_`. */
  variables: readonly string[];
  /** The environment variables from which the provider's client reads the region if none is configured. */
  regionVariables?: readonly string[];
  /** The environment variable that stops the provider's client from requesting credentials from the cloud's metadata service. */
  metadataVariable: string;
  /**
   * Returns the schema of the provider-specific settings. zod is passed in, so that help and shell completion can read the provider table
   * without loading zod.
   */
  settings: (zod: Pick<typeof z, 'boolean' | 'enum' | 'string'>) => z.ZodRawShape;
  /** The flags for the provider-specific settings, by option name, such as `storeAddressing`. Flags of other providers are ignored. */
  flags: Readonly<Record<string, ProviderFlag>>;
  /** The path that may follow the host in an endpoint, if any. `shown` is its form in messages: `/<account>`. */
  endpointPath?: { pattern: RegExp; shown: string };
  /** The setting that distinguishes two buckets of the same name, such as Azure's `account`. It is absent if bucket names are unique. */
  locationSetting?: string;
}
