import { chooseKeys } from './choose-keys.ts';
import { withLaterFacts } from './later-facts.ts';
import {
  assertHasKeys,
  describeChosenMoment,
  type ChosenMoment,
  type ReadKeysContext,
  type SavedKeys,
} from './read-saved-keys.ts';
import { wantsGenerated, type UndeleteRequest } from './undelete-request.ts';

export interface KeysForManifests {
  moment: ChosenMoment;
  keys: SavedKeys['keys'];
  /** Whether to include objects that controllers generate. */
  generated: boolean;
}

/**
 * Reads the keys that an undelete selects, without connecting to a cluster, so that they can be printed as manifests.
 * @throws EtcdOpsError USAGE if the request selects no key; the errors of reading the backups.
 */
export async function readManifests(request: UndeleteRequest, context: ReadKeysContext): Promise<KeysForManifests> {
  const saved = await withLaterFacts(await chooseKeys(request, { ...context, isCopy: true }), request, context);
  assertHasKeys(saved);
  return { moment: describeChosenMoment(saved), keys: saved.keys, generated: wantsGenerated(request) };
}
