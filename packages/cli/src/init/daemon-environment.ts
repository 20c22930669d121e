/**
 * Determines the daemon's environment variables, with which `init` runs its checks. With the shell's variables, the checks could pass even
 * though the daemon cannot work.
 *
 * - A systemd service has its own environment variables, plus those that `choose-variables.ts` adds.
 * - A daemon that the user starts can have any environment. It is assumed to have this shell's environment variables, except those for
 *   etcd-ops settings, endpoints and access keys.
 */
import type { StoreSpec } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { isCloudVariable, isKeyVariable, isNetworkVariable } from '../store/store-env.ts';
import type { InitContext } from './init-context.ts';
import { VARIABLES_FILE } from './packaged-service.ts';
import { credentialsPath } from './shell-credentials.ts';

type Environment = InitContext['environment'];

/** The environment variables that select a command's programs, temporary directory and language. They are not backup settings. */
export const LAUNCHER_VARIABLES =
  /^(?:LANG|LANGUAGE|LC_\w+|ETCD_OPS_(?:TOOLS_DIR|SYSTEM_ROOT|NATS_SERVER|DISK_RESERVE_BYTES|SPOOL_DIR|TEST_TIMEOUT_FACTOR))$/;
/** The environment variables that a platform such as Kubernetes sets for all processes, instead of an access key. */
const PLATFORM_VARIABLES = /_TOKEN_(?:FILE|CREDENTIALS)$|^AWS_CONTAINER_/;

/** Returns whether an environment variable contains the address of a store. `init` saves the address as a setting of that store. */
export function isEndpointVariable(name: string): boolean {
  return /^(?:AWS_ENDPOINT_URL(?:_S3)?|OSS_ENDPOINT|AZURE_STORAGE_SERVICE_ENDPOINT)$/.test(name);
}

/** Returns whether an environment variable affects the connection to a store. */
export function isConnectionVariable(name: string): boolean {
  return isCloudVariable(name) || isNetworkVariable(name) || /^(?:GCE_|NODE_TLS_)/.test(name);
}

/** Returns the environment variables that the service will have once the draft is saved. */
export function plannedEnvironment({ draft, unitEnvironment = {} }: InitContext): Environment {
  // A new variable also replaces its lower-case form, such as `https_proxy`.
  const kept = Object.entries(unitEnvironment).filter(([name]) => !draft.variables.has(name.toUpperCase()));
  return Object.fromEntries([...kept, ...draft.variables]);
}

/** Returns the daemon's environment variables, as far as they are known before the settings are written. */
export function daemonEnvironment(
  { etcd, service, storeSpec }: { etcd?: object; service?: object | undefined; storeSpec: StoreSpec },
  context: InitContext,
): Environment {
  if (service !== undefined) return plannedEnvironment(context);
  const { draft, environment } = context;
  // If no credentials are saved, each command reads the primary store's credentials from its environment. `init` tells the user about this.
  const usesShellKeys =
    etcd === undefined || (storeSpec.provider !== 'Local' && credentialsPath(draft, 'store') === undefined);
  const isLeftOut = (name: string): boolean =>
    (/^(?:ETCD_OPS|ETCDCTL)_/.test(name) && !LAUNCHER_VARIABLES.test(name)) ||
    (!usesShellKeys && (isKeyVariable(name) || isEndpointVariable(name)) && !PLATFORM_VARIABLES.test(name));
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !isLeftOut(name)));
}

/** Warns that proxy and CA environment variables are not saved. Only the systemd service has a file for them. */
export function warnOfUnsavedVariables({ draft, warnings }: InitContext): void {
  const names = [...draft.variables.keys()].filter(isNetworkVariable);
  if (names.length === 0) return;
  warnings.push({
    en: `init's checks use the environment variables ${names.join(', ')} from this shell. Start the daemon with the same environment variables, because init saves them only for the systemd service.`,
    zh: `各项检查使用当前 shell 的 ${names.join('、')}。请用相同的环境变量启动守护进程：init 只为 systemd 服务保存它们。`,
  });
}

/**
 * Explains why the service fails although the same operation works in the user's shell. The shell has files or environment variables that
 * the service does not have.
 */
export function describeShellOnly(context: InitContext): LocalizedText {
  const { draft, environment } = context;
  const planned = plannedEnvironment(context);
  const hasSavedKeys = draft.credentialSources.size > 0;
  // List the connection variables that only the shell has, except those that `init` has saved as settings.
  const names = Object.keys(environment).filter(
    (name) =>
      isConnectionVariable(name) &&
      (planned[name] ?? planned[name.toUpperCase()]) === undefined &&
      !isEndpointVariable(name) &&
      !(hasSavedKeys && isKeyVariable(name)),
  );
  const [en, zh] = names.length === 0 ? ['', ''] : [`, such as ${names.join(', ')}`, `（如 ${names.join('、')}）`];
  return {
    en: `The service cannot use your home directory, or environment variables that are set only in this shell${en}. The service reads its environment variables from ${VARIABLES_FILE}.`,
    zh: `服务既没有当前 shell 的主目录，也没有它的其他环境变量${zh}。服务自己的环境变量在 ${VARIABLES_FILE} 中。`,
  };
}
