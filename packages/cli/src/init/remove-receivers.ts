import type { InitOptions } from '../options/init-options.ts';
import type { InitContext } from './init-context.ts';

/** For each flag that accepts the value `none`, the settings that this value removes. */
const RECEIVER_SETTINGS = {
  notifyUrl: ['notifyUrlFile', 'notifySecretFile', 'notifyHeadersFile', 'notifyFormat'],
  heartbeatUrl: ['heartbeatUrlFile'],
} as const;

export function removesReceiver(given: InitOptions, flag: keyof typeof RECEIVER_SETTINGS): boolean {
  return given[flag] === 'none';
}

/** Removes the alert receivers that the user has set to `none` from the draft configuration. Returns the keys of the removed settings. */
export function removeReceivers({ given, draft }: InitContext): string[] {
  const keys = (['notifyUrl', 'heartbeatUrl'] as const)
    .filter((flag) => removesReceiver(given, flag))
    .flatMap((flag) => RECEIVER_SETTINGS[flag]);
  for (const key of keys) {
    draft.values.delete(key);
    draft.secrets.delete(draft.secretPath(key));
  }
  return keys;
}
