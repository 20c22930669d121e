import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { currentCall } from '../options/call.ts';
import { flagName } from '../options/define-command.ts';
import { settingFlags, type InitOptions } from '../options/init-options.ts';
import { takeGivenSettings } from './given-settings.ts';
import type { InitContext } from './init-context.ts';
import { removeReceivers } from './remove-receivers.ts';
import type { SettingsDraft, StorePrefix } from './settings-draft.ts';

const STORE_FLAGS = {
  store: ['bucket', 'store-endpoint', 'store-account'],
  offsite: ['offsite-bucket', 'offsite-endpoint'],
};

/** The options that set something. --config, --role and --cluster-name only say which setup the command is for. */
const SETTINGS = new Set([
  ...Object.keys(settingFlags).filter((key) => key !== 'clusterName'),
  ...([
    'etcdPassword',
    'notifyUrl',
    'heartbeatUrl',
    'installService',
    'ssh',
    'rotateKey',
    'identityFile',
    'encryptionRecipients',
    'filesRecipients',
    'controlPlaneFiles',
  ] satisfies (keyof InitOptions)[]),
]);

/**
 * Returns the flags which show that this run of `init` is for something other than the store's credentials. These are the settings that it
 * passes, even with their saved values, so that a repeated command has the same result. In a command that names the store, only the changed
 * settings count, because it may be the first command with a new key. None counts if it switches to a different store, which needs new
 * credentials anyway.
 */
export function findOtherSettings(context: InitContext, of: StorePrefix): string[] {
  const changes = findRequestedChanges(context);
  if (changes.some((name) => STORE_FLAGS[of].includes(name))) return [];
  return [...new Set([...findSettingsWithoutStore(of), ...changes])];
}

/** Returns the flags of the settings that this run of `init` passes, or none if it names the primary store or the given store. */
export function findSettingsWithoutStore(of: StorePrefix): string[] {
  const passed = [...(currentCall()?.settings.keys() ?? [])].filter((key) => SETTINGS.has(key)).map(flagName);
  return passed.some((name) => [...STORE_FLAGS.store, ...STORE_FLAGS[of]].includes(name)) ? [] : passed;
}

/**
 * Returns the names of the flags with which this run of `init` changes an existing setup. A flag that repeats a saved value is not a
 * change, and neither is a setting that `init` adds automatically, for example after an upgrade.
 */
function findRequestedChanges(context: InitContext): string[] {
  const { given } = context;
  // Apply only the flags to a fresh draft, so that what planning has added since does not count as a change.
  const draft = context.draft.withoutChanges();
  takeGivenSettings({ ...context, draft });
  removeReceivers({ ...context, draft });
  const isGiven = (key: string): boolean =>
    [key, key.replace(/File$/, '')].some((name) => given[name as keyof InitOptions] !== undefined);
  const changedKeys = [...new Set([...draft.earlier.keys(), ...draft.values.keys()])].filter(
    (key) => isGiven(key) && isChanged(draft, key),
  );
  return [...changedKeys, ...findLaterRequests(context)].map(flagName);
}

function isChanged({ earlier, values, secrets }: SettingsDraft, key: string): boolean {
  const [path = ''] = values.get(key) ?? [];
  const isRewritten = secrets.has(path) && !(existsSync(path) && readFileSync(path, 'utf8') === secrets.get(path));
  return isRewritten || String(values.get(key)) !== String(earlier.get(key));
}

/** Returns the given flags that later planning steps will handle, and that differ from the saved settings. */
function findLaterRequests({ given, draft: { earlier }, serviceVariables }: InitContext): string[] {
  const addsTo = (key: string, texts: readonly string[] = []): boolean =>
    texts.some((text) => earlier.get(key)?.includes(text) !== true);
  const { role, controlPlaneFiles, identityFile } = given;
  const requests = {
    // A machine is a host so far if its file has the setting `standby`.
    role: role !== undefined && (role === 'host') !== earlier.has('standby'),
    installService: given.installService && serviceVariables === undefined,
    ssh: given.ssh !== undefined,
    rotateKey: given.rotateKey !== undefined,
    identityFile: addsTo(
      'identityFile',
      [identityFile ?? []].flat().map((path) => resolve(path)),
    ),
    encryptionRecipients: addsTo('encryptionRecipients', given.encryptionRecipients),
    filesRecipients: addsTo('filesRecipients', given.filesRecipients),
    controlPlaneFiles:
      controlPlaneFiles !== undefined && controlPlaneFiles !== (earlier.get('controlPlaneFiles')?.[0] === 'true'),
  };
  return Object.entries(requests).flatMap(([key, isRequested]) => (isRequested ? key : []));
}
