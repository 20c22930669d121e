import type { SavedOptions } from '../options/saved-options.ts';
import type { Options } from '../store/locations.ts';

/**
 * Returns whether the options of `ui` require reading the store directly instead of through a daemon. A private key that `init` saved does
 * not require that, because the daemon has the same key.
 */
export function bypassesDaemon(options: Options): boolean {
  const { savedByInit = [] } = options as SavedOptions;
  const keys = ['identityFile', 'identityCommand'].filter((key) => !savedByInit.includes(key));
  const isAsked = ['destination', 'storeAsOf', ...keys].some((key) => options[key] !== undefined);
  return (isAsked || options['layout'] !== 'auto') && options['stateDir'] === undefined;
}
