import { providerOf, REMOTE_PROVIDER_NAMES } from '@etcd-ops/core/providers';

type Environment = Readonly<Record<string, string | undefined>>;

export const PROXY_VARIABLES = ['HTTP_PROXY', 'HTTPS_PROXY', 'NO_PROXY'];
/** The environment variables that name a file or directory of trusted certificates. */
export const CA_VARIABLES = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', 'SSL_CERT_DIR'];
const CLOUD_PREFIXES = REMOTE_PROVIDER_NAMES.flatMap((name) => providerOf(name).variables);

/** Returns whether the SDK of a store reads this environment variable. */
export function isCloudVariable(name: string): boolean {
  return CLOUD_PREFIXES.some((prefix) => name.startsWith(prefix));
}

/** Returns whether this environment variable names a proxy or a CA. */
export function isNetworkVariable(name: string): boolean {
  return [...PROXY_VARIABLES, ...CA_VARIABLES].includes(name.toUpperCase());
}

/** Returns whether this environment variable contains or points to the credentials of a store. */
export function isKeyVariable(name: string): boolean {
  return /^(?:AWS|ALIBABA|OSS|AZURE|GOOGLE)_.*(?:KEY|PROFILE|CREDENTIALS|TOKEN|STRING)/.test(name);
}

/** Sets the environment variables that the SDK of a store reads, unless the user has set any of them. */
export function offerStoreVariables(variables: Readonly<Record<string, string>>): void {
  if (Object.keys(variables).some((name) => process.env[name] !== undefined)) return;
  Object.assign(process.env, variables);
}

/** Sets the given proxy and CA environment variables. A variable is skipped if the user has already set it, in upper or lower case. */
export function offerNetworkVariables(variables: Readonly<Record<string, string>>): void {
  const given = new Set(Object.keys(process.env).map((name) => name.toUpperCase()));
  for (const [name, value] of Object.entries(variables)) {
    if (isNetworkVariable(name) && !given.has(name.toUpperCase())) process.env[name] = value;
  }
}

/** Replaces the selected environment variables of this process with those of `environment`, until the result is disposed. */
export function replaceVariables(environment: Environment, isSelected: (name: string) => boolean): Disposable {
  const replace = (source: Environment): void => {
    for (const name of Object.keys({ ...process.env, ...source }).filter(isSelected)) {
      if (source[name] === undefined) delete process.env[name];
      else process.env[name] = source[name];
    }
  };
  const before = { ...process.env };
  replace(environment);
  return { [Symbol.dispose]: () => replace(before) };
}

/** Returns whether the user's environment variables contain or point to the credentials of a store. */
export function hasStoreKeys(): boolean {
  return Object.keys(process.env).some(isKeyVariable);
}
