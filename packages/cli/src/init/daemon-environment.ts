/**
 * The checks of `init` get the environment variables of the daemon, because those of the shell would hide a set-up that cannot work.
 *
 * - A systemd service has its own variables, and those that `choose-variables.ts` adds.
 * - A daemon that the user starts may have any. It is expected to have those of this shell, without settings, endpoints and access keys.
 */
import type { StoreSpec } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { isCloudVariable, isKeyVariable, isNetworkVariable } from '../store/store-env.ts';
import type { InitContext } from './init-context.ts';
import { VARIABLES_FILE } from './packaged-service.ts';
import { credentialsPath } from './shell-credentials.ts';

type Environment = InitContext['environment'];

/** These say where a command finds its programs and scratch space, and in which language it reports. They are no settings. */
export const LAUNCHER_VARIABLES =
  /^(?:LANG|LANGUAGE|LC_\w+|ETCD_OPS_(?:TOOLS_DIR|SYSTEM_ROOT|NATS_SERVER|DISK_RESERVE_BYTES|SPOOL_DIR|TEST_TIMEOUT_FACTOR))$/;
/** A platform such as Kubernetes sets these for all processes, in place of an access key. */
const OF_PLATFORM = /_TOKEN_(?:FILE|CREDENTIALS)$|^AWS_CONTAINER_/;

/** Returns whether a variable has the address of a store, which `init` saves as a setting of the store that it is meant for. */
export function isEndpointVariable(name: string): boolean {
  return /^(?:AWS_ENDPOINT_URL(?:_S3)?|OSS_ENDPOINT|AZURE_STORAGE_SERVICE_ENDPOINT)$/.test(name);
}

/** Returns whether a variable changes how a store is reached. */
export function isConnectionVariable(name: string): boolean {
  return isCloudVariable(name) || isNetworkVariable(name) || /^(?:GCE_|NODE_TLS_)/.test(name);
}

/** Returns the variables that the service will have once the draft is saved. */
export function plannedEnvironment({ draft, unitEnvironment = {} }: InitContext): Environment {
  const kept = Object.entries(unitEnvironment).filter(([name]) => !draft.variables.has(name.toUpperCase()));
  return Object.fromEntries([...kept, ...draft.variables]);
}

/** Returns the variables of the daemon, as far as they are known before the settings are written. */
export function daemonEnvironment(
  { etcd, service, storeSpec }: { etcd?: object; service?: object | undefined; storeSpec: StoreSpec },
  context: InitContext,
): Environment {
  if (service !== undefined) return plannedEnvironment(context);
  const { draft, environment } = context;
  // The plan says so if the first store depends on the variables of each command.
  const usesShellKeys =
    etcd === undefined || (storeSpec.provider !== 'Local' && credentialsPath(draft, 'store') === undefined);
  const isLeftOut = (name: string): boolean =>
    (/^(?:ETCD_OPS|ETCDCTL)_/.test(name) && !LAUNCHER_VARIABLES.test(name)) ||
    (!usesShellKeys && (isKeyVariable(name) || isEndpointVariable(name)) && !OF_PLATFORM.test(name));
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !isLeftOut(name)));
}

/** Without the systemd service, no file can keep the variables. */
export function warnOfUnsavedVariables({ draft, warnings }: InitContext): void {
  const names = [...draft.variables.keys()].filter(isNetworkVariable);
  if (names.length === 0) return;
  warnings.push({
    en: `The checks use ${names.join(', ')} of this shell. Start the daemon with the same environment variables: only the systemd service gets them from init.`,
    zh: `各项检查使用当前 shell 的 ${names.join('、')}。请用相同的环境变量启动守护进程：init 只为 systemd 服务保存它们。`,
  });
}

/** Explains a failure that the user cannot repeat in this shell, because the shell has more than the service. */
export function describeShellOnly(context: InitContext): LocalizedText {
  const { draft, environment } = context;
  const planned = plannedEnvironment(context);
  const hasSavedKeys = draft.credentialSources.size > 0;
  const names = Object.keys(environment).filter(
    (name) =>
      isConnectionVariable(name) &&
      (planned[name] ?? planned[name.toUpperCase()]) === undefined &&
      !isEndpointVariable(name) &&
      !(hasSavedKeys && isKeyVariable(name)),
  );
  const [en, zh] = names.length === 0 ? ['', ''] : [`, such as ${names.join(', ')}`, `（如 ${names.join('、')}）`];
  return {
    en: `The service gets neither the home directory nor the other environment variables of this shell${en}. Its own are in ${VARIABLES_FILE}.`,
    zh: `服务既没有当前 shell 的主目录，也没有它的其他环境变量${zh}。服务自己的环境变量在 ${VARIABLES_FILE} 中。`,
  };
}
