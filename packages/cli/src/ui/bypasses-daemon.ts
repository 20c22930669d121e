import type { SavedOptions } from '../options/saved-options.ts';
import type { Options } from '../store/places.ts';

/** Returns whether `ui` is asked for something that a daemon cannot serve. A key that `init` saved is the daemon's own key. */
export function bypassesDaemon(options: Options): boolean {
  const { savedByInit = [] } = options as SavedOptions;
  const keys = ['identityFile', 'identityCommand'].filter((key) => !savedByInit.includes(key));
  const isAsked = ['destination', 'storeAsOf', ...keys].some((key) => options[key] !== undefined);
  return (isAsked || options['layout'] !== 'auto') && options['stateDir'] === undefined;
}
