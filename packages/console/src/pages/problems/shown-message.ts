import { withShownTimes } from '@etcd-ops/texts';
import { LOCAL_ZONE } from '@etcd-ops/texts/parse';
import { readable } from '../keys/readable.ts';

/** Returns the message of a problem with its times in the browser's zone, and its invisible characters made visible. */
export function shownMessage(message: string): string {
  return readable(withShownTimes(message, LOCAL_ZONE));
}
