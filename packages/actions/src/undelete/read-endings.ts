import { endingOf, hasEnding, openValue, type DecodedKey, type Ending } from '@etcd-ops/undo/undelete';
import { readLaterChanges } from './later-changes.ts';
import type { SavedKeys } from './read-saved-keys.ts';
import type { SearchContext } from './search-deletions.ts';
import { namesEach, type UndeleteRequest } from './undelete-request.ts';

/**
 * Sets the field `ending` on backed-up Jobs, pods and volumes. The field says what happened to the object between its backed-up version and
 * its deletion. For example, a Job finished and must not run again, or a provisioner erased the disk. This can be learned only from the
 * history. The history is read if one of these objects is missing from the cluster, or was recreated.
 */
export async function withEndings(
  saved: SavedKeys,
  request: UndeleteRequest,
  context: SearchContext,
): Promise<SavedKeys> {
  const { cluster, encryption } = context;
  // A Job or pod that the user has named individually is restored even if it has finished, so its ending is not needed.
  const isNamedJobOrPod = ({ location, role }: DecodedKey): boolean =>
    namesEach(request) && role === undefined && location?.kind !== 'PersistentVolume';
  const candidates = saved.keys.filter(hasEnding).filter((one) => !isNamedJobOrPod(one));
  if (candidates.length === 0) return saved;
  const live = await cluster?.store.read(candidates.map(({ key }) => key));
  const missing = new Map(candidates.map((one) => [one.key.toString('latin1'), one]));
  // An object that was created before the backed-up version still exists. A later one is a replacement.
  for (const [name, { createRevision = 0 }] of live ?? []) {
    if (createRevision <= missing.get(name)!.modRevision) missing.delete(name);
  }
  if (missing.size === 0) return saved;

  const endings = new Map<string, Ending | undefined>();
  const removed = new Set<string>();
  await readLaterChanges(
    saved,
    {
      keys: [...missing.keys()],
      onChange: ({ key, revision, isTombstone, put }) => {
        const one = missing.get(key);
        if (one === undefined || revision <= one.modRevision || removed.has(key)) return;
        if (isTombstone) return void removed.add(key);
        endings.set(key, endingOf(one, openValue(key, Buffer.from(put().value), encryption).stored, endings.get(key)));
      },
      isDone: () => removed.size === missing.size,
    },
    context,
  );
  const withEnding = (one: DecodedKey): DecodedKey => {
    const name = one.key.toString('latin1');
    const object = missing.get(name);
    if (object === undefined) return one;
    // An object without a later change gets the ending of its backed-up version.
    return { ...object, ending: endings.has(name) ? endings.get(name) : endingOf(object, object.stored, undefined) };
  };
  return { ...saved, keys: saved.keys.map(withEnding) };
}
