import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { flagName } from '../options/define-command.ts';
import type { InitOptions } from '../options/init-options.ts';
import { takeGivenSettings } from './given-settings.ts';
import type { InitContext } from './init-context.ts';
import { removeReceivers } from './remove-receivers.ts';
import type { SettingsDraft } from './settings-draft.ts';

/**
 * Returns the names of the flags with which this run of `init` changes an existing setup. A flag that repeats a saved value is not a
 * change, and neither is a setting that `init` adds automatically, for example after an upgrade.
 */
export function findRequestedChanges(context: InitContext): string[] {
  const { given } = context;
  const draft = context.draft.withoutChanges();
  takeGivenSettings({ ...context, draft });
  removeReceivers({ ...context, draft });
  const isGiven = (key: string): boolean =>
    [key, key.replace(/File$/, '')].some((name) => given[name as keyof InitOptions] !== undefined);
  const settings = [...new Set([...draft.earlier.keys(), ...draft.values.keys()])].filter(
    (key) => isGiven(key) && isChanged(draft, key),
  );
  return [...settings, ...findOtherRequests(context)].map(flagName);
}

function isChanged({ earlier, values, secrets }: SettingsDraft, key: string): boolean {
  const [path = ''] = values.get(key) ?? [];
  const isRewritten = secrets.has(path) && !(existsSync(path) && readFileSync(path, 'utf8') === secrets.get(path));
  return isRewritten || String(values.get(key)) !== String(earlier.get(key));
}

/** Returns the given flags that later planning steps will handle, and that differ from the saved settings. */
function findOtherRequests({ given, draft: { earlier }, serviceVariables }: InitContext): string[] {
  const addsTo = (key: string, texts: readonly string[] = []): boolean =>
    texts.some((text) => earlier.get(key)?.includes(text) !== true);
  const { role, controlPlaneFiles, identityFile } = given;
  const requests = {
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
