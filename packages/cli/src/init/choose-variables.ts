import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { StoreSpec } from '@etcd-ops/core';
import { providerOf, REMOTE_PROVIDER_NAMES } from '@etcd-ops/core/providers';
import { CA_VARIABLES, PROXY_VARIABLES } from '../store/store-env.ts';
import type { InitContext } from './init-context.ts';
import { VARIABLES_FILE } from './packaged-service.ts';
import { needsOwnCall } from './renew-credentials.ts';
import { findOtherSettings } from './requested-changes.ts';
import { textOf } from './shell-credentials.ts';

/** The settings that have no flag, and so cannot be saved in the configuration file. */
const FLAGLESS_VARIABLES = [
  'ETCD_OPS_DISK_RESERVE_BYTES',
  ...REMOTE_PROVIDER_NAMES.map((name) => providerOf(name).metadataVariable),
];

/**
 * Adds the shell's environment variables that the daemon needs to the settings that `init` will save. The values may be personal to the
 * user, so they are treated like credentials. If the service already exists, the variables are added only by a run of `init` that is for
 * no other setting. A saved value is replaced only with --overwrite.
 */
export function chooseVariables(context: InitContext): void {
  const { given, draft, environment, unitEnvironment = {} } = context;
  const otherChanges = findOtherChanges(context);
  const isNew = (name: string): boolean => readVariable(name, unitEnvironment) === undefined;
  const differing = [...readShellVariables(environment)].filter(([name, value]) => {
    const saved = readVariable(name, unitEnvironment);
    // CA files are compared by content, because the service may use a copy at another path.
    return saved === undefined || (CA_VARIABLES.includes(name) ? textOf(saved) !== textOf(value) : saved !== value);
  });
  for (const [name, value] of differing) {
    if (otherChanges.length === 0 && (isNew(name) || given.overwrite)) draft.variables.set(name, value);
  }
  const unsaved = differing.map(([name]) => name).filter((name) => !draft.variables.has(name));
  if (unsaved.length === 0) return;
  const reason =
    otherChanges.length > 0
      ? needsOwnCall(otherChanges)
      : { en: 'to use them, run init again with --overwrite', zh: '如需改用它们，请带上 --overwrite 再次运行 init' };
  draft.notTaken.push({
    en: `These environment variables of this shell differ from the service's, and are NOT saved in ${VARIABLES_FILE}: ${unsaved.join(', ')}; ${reason.en}.`,
    zh: `当前 shell 的以下环境变量与服务的不同，且未被保存到 ${VARIABLES_FILE}：${unsaved.join('、')}；${reason.zh}。`,
  });
}

/**
 * Saves the shell's environment variables that specify a cloud region, if a store has no saved region. The region is not saved as a setting
 * of the store, because a custom endpoint may reject an explicit region. The store's client uses the environment variable only as a
 * fallback.
 */
export function chooseRegionVariables(context: InitContext, stores: readonly (StoreSpec | undefined)[]): void {
  const { draft, environment, unitEnvironment = {} } = context;
  if (findOtherChanges(context).length > 0) return;
  const names = stores.flatMap((store) =>
    store === undefined || store.provider === 'Local' || store.region !== undefined
      ? []
      : (providerOf(store.provider).regionVariables ?? []),
  );
  for (const name of names) {
    const value = readVariable(name, environment);
    if (value !== undefined && readVariable(name, unitEnvironment) === undefined) draft.variables.set(name, value);
  }
}

/**
 * Returns the settings, other than environment variables, that this run of `init` is for. The list is empty when the service is set up for
 * the first time, because there are no earlier settings to protect.
 */
function findOtherChanges(context: InitContext): string[] {
  return context.unitEnvironment?.['ETCD_OPS_CONFIG'] ? findOtherSettings(context, 'store') : [];
}

function readShellVariables(environment: InitContext['environment']): Map<string, string> {
  const hasProxy = ['HTTP_PROXY', 'HTTPS_PROXY'].some((name) => readVariable(name, environment) !== undefined);
  const found = new Map<string, string>();
  for (const name of [...(hasProxy ? PROXY_VARIABLES : []), ...CA_VARIABLES, ...FLAGLESS_VARIABLES]) {
    const value = readVariable(name, environment);
    if (value === undefined) continue;
    if (!CA_VARIABLES.includes(name)) found.set(name, value);
    else if (existsSync(value)) found.set(name, resolve(value));
  }
  return found;
}

/** Reads an environment variable. For proxies, the lower-case name takes precedence, as it does in the store clients. */
function readVariable(name: string, environment: InitContext['environment']): string | undefined {
  const lowerCase = PROXY_VARIABLES.includes(name) ? environment[name.toLowerCase()] : undefined;
  return (lowerCase || environment[name])?.trim() || undefined;
}
