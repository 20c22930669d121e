import { scopeOf, type ListedDeletion } from '@etcd-ops/undo/deletions';
import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { repositorySource, type KeySource } from '../selection/key-sources.ts';
import { requireNamed } from '../selection/require-named.ts';
import { namesObjects } from '../selection/select-keys.ts';
import { decryptionOf, resolveSearchSelection, type SearchContext } from '../undelete/search-deletions.ts';
import type { BackupRepository } from '../reads/read-context.ts';
import type { UndeleteRequest } from '../undelete/undelete-request.ts';

type Selection = Pick<
  UndeleteRequest,
  'keys' | 'prefix' | 'namespace' | 'kind' | 'objectName' | 'selector' | 'registryPrefix'
>;

/** Returns the request's Kubernetes key prefixes (`--etcd-prefix`) in the form `/registry`: with a leading slash and no trailing one. */
export function givenRegistries({ registryPrefix = [REGISTRY_PREFIX] }: Selection): string[] {
  return registryPrefix.map((prefix) => `/${prefix.split('/').filter(Boolean).join('/')}`);
}

export interface SelectedAmong {
  /** Returns whether a key, given as latin1 text, is selected. */
  isSelected: (key: string) => boolean;
  /** @throws SelectionError for a name that appears nowhere in the backups. */
  requireFound: () => Promise<void>;
}

/**
 * Turns a request's selectors (keys, prefix, namespace, kind, name, labels) into a filter for the keys of the given deletions. Returns
 * undefined if the request has no selector.
 * @throws SelectionError; EtcdOpsError USAGE.
 */
export async function selectedAmong(
  request: Selection,
  { deletions, registries }: { deletions: readonly ListedDeletion[]; registries: readonly string[] },
  context: Pick<SearchContext, 'encryption' | 'signal'> & { repository: BackupRepository; timeline: number },
): Promise<SelectedAmong | undefined> {
  if ((request.keys ?? request.prefix) === undefined && !namesObjects(request)) return undefined;
  const { repository, timeline, signal, encryption } = context;
  const history = repositorySource(() => Promise.resolve(repository), { timeline, signal });
  const deleted: KeySource = async function* ({ isSelected = () => true }) {
    for (const { key } of deletions.flatMap(({ members }) => members)) {
      if (isSelected(key)) yield { key: Buffer.from(key, 'latin1'), value: () => Promise.resolve(undefined) };
    }
  };
  const selected = await resolveSearchSelection(request, () => Promise.resolve([...registries]), {
    sources: { moments: [deleted], history },
    labels: { sources: [history], counts: 'last', decrypt: decryptionOf(encryption) },
  });
  const { targetOf } = scopeOf(selected);
  return {
    isSelected: (key) => targetOf(key) !== undefined,
    requireFound: () =>
      requireNamed(
        selected,
        repositorySource(() => Promise.resolve(repository), { signal }),
      ),
  };
}
