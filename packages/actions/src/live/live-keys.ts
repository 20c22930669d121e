import { isEtcdOpsError, keyBytes, keyText, prefixRange, type HistoryEntry } from '@etcd-ops/core';
import type {
  LiveHistory,
  LiveSearchQuery,
  ReachedState,
  LiveTreeQuery,
  LiveValue,
  LiveValueQuery,
} from './schemas/live.ts';
import type { LiveUsageQuery, Usage } from '../browse/schemas/usage.ts';
import type { SearchPage, TreePage } from '../browse/schemas/moments.ts';
import { OPENSHIFT_PREFIXES, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { describeHistory } from '../browse/keys/describe-history.ts';
import { isSecretKey } from '../browse/keys/secret-keys.ts';
import { NO_COUNTS } from '../browse/keys/key-tree.ts';
import { objectTree, outlineObjects, type ObjectOutline } from '../browse/keys/object-tree.ts';
import { readValue, withoutContent } from '../browse/keys/show-value.ts';
import { searchKeys, searchValues } from '../browse/keys/search-keys.ts';
import { deletedVersions } from './deleted-versions.ts';
import type { KeyOwners } from './key-owner.ts';
import type { LiveEtcd } from './live-etcd.ts';
import { liveTree } from './live-tree.ts';
import { LiveUsage } from './live-usage.ts';

const VERSIONS_MAX = 100;

/** Answers the console's queries about the keys of a running cluster. */
export class LiveKeys {
  readonly #etcd: LiveEtcd;
  readonly #owners: KeyOwners;
  /** The object counts of the most recently requested revision. They are cached, because counting reads every Kubernetes key. */
  #outline: { revision: number; objects: Promise<ObjectOutline> } | undefined;
  readonly #usage: LiveUsage;

  constructor(etcd: LiveEtcd, owners: KeyOwners) {
    this.#etcd = etcd;
    this.#owners = owners;
    this.#usage = new LiveUsage(etcd);
  }

  async state(): Promise<ReachedState> {
    const [revision, registries] = await Promise.all([this.#etcd.revision(), this.#owners.registries()]);
    const { endpoints, canWrite } = this.#etcd;
    const hasObjects = registries.length > 0;
    return { state: 'live', revision, endpoints: [...endpoints], hasObjects, canWrite };
  }

  async tree({ by, node, separator, revision, after, limit }: LiveTreeQuery): Promise<TreePage> {
    const moment = await this.#etcd.moment(revision);
    const afterKey = after === undefined ? undefined : Buffer.from(after, 'base64url');
    if (by === 'object') {
      const at = moment.facts.revision;
      if (this.#outline?.revision !== at) {
        const objects = outlineObjects(moment, undefined, shownRegistries(await this.#owners.registries()));
        this.#outline = { revision: at, objects };
        objects.catch(() => (this.#outline = undefined));
      }
      return await objectTree(moment, await this.#outline.objects, { node, after: afterKey, limit, now: undefined });
    }
    try {
      return await liveTree(moment, { prefix: Buffer.from(node, 'base64url'), separator, after: afterKey, limit });
    } catch (error) {
      // A user who may not read all keys gets the permitted folders as the top level.
      if (node !== '' || !isEtcdOpsError(error) || error.code !== 'ETCD_AUTH') throw error;
      const permitted = await permittedFolders(this.#etcd);
      if (permitted.items.length === 0) throw error;
      return permitted;
    }
  }

  async usage(query: LiveUsageQuery): Promise<Usage> {
    return await this.#usage.measure(query);
  }

  async search({ revision, ...query }: LiveSearchQuery): Promise<SearchPage> {
    return await searchKeys(await this.#etcd.moment(revision), query);
  }

  async searchValues({ revision, ...query }: LiveSearchQuery & { secrets: boolean }): Promise<SearchPage> {
    return await searchValues(await this.#etcd.moment(revision), query);
  }

  /** Returns the value of a key. The content of a Secret is included only if `reveals` is true. */
  async value({ key, revision, known }: LiveValueQuery, { reveals }: { reveals: boolean }): Promise<LiveValue> {
    const bytes = keyBytes(key);
    const { pair, revision: clusterRevision } = await this.#etcd.read(bytes, revision);
    const owner = await this.#owners.ownerOf(bytes);
    const facts = { revision: clusterRevision, ...(owner === undefined ? {} : { owner }) };
    if (pair === undefined) return { ...facts, isHidden: false };
    if (pair.modRevision === known) return { ...facts, isHidden: false, isUnchanged: true };
    const { shown } = readValue(pair);
    if (reveals || !(isSecretKey(bytes) || shown.kind === 'Secret')) {
      return { ...facts, value: shown, isHidden: false };
    }
    return { ...facts, value: withoutContent(shown), isHidden: true };
  }

  /**
   * Returns the uncompacted versions of a key. For an existing key, these are the versions since its creation. For a deleted key, all
   * versions are returned. The result's field `begins` says why the list has no older versions. It is `cut` if there are more than
   * `VERSIONS_MAX`.
   */
  async history({ key, revision: at }: LiveValueQuery): Promise<LiveHistory> {
    const bytes = keyBytes(key);
    const moment = await this.#etcd.moment(at);
    const entries: HistoryEntry[] = [];
    // `entries` are newest first. etcd records no times.
    for await (const { revision, put } of moment.versions(bytes)) {
      entries.push({ revision, put, key: bytes, storedBytes: put?.value.length ?? 0, isTimeClose: false });
      if (entries.length > VERSIONS_MAX) break;
    }
    if (entries.length === 0) {
      const deleted = await deletedVersions(this.#etcd, bytes, moment.facts.revision);
      if (deleted === undefined) return { begins: 'unknown', versions: [] };
      entries.push(...deleted.slice(0, VERSIONS_MAX + 1));
    }
    const oldest = entries.at(-1);
    // A running cluster has no timeline.
    const { versions, isSecret = isSecretKey(bytes) } = await describeHistory(oldestFirst(entries), {
      timeline: 0,
      limit: VERSIONS_MAX,
    });
    const isCut = entries.length > VERSIONS_MAX;
    return {
      begins: isCut ? 'cut' : oldest === undefined || oldest.put?.version === 1 ? 'created' : 'compacted',
      // The changed fields of a Secret would show its values.
      versions: isSecret ? versions.map((version) => ({ ...version, changes: [] })) : versions,
      ...(isCut && { next: versions.at(-1)!.revision - 1 }),
    };
  }
}

/**
 * Chooses which Kubernetes key prefixes the key tree shows: `/registry` if it is in use, and otherwise both prefixes of OpenShift. The key
 * tree of a backup makes the same choice.
 */
function shownRegistries(found: readonly string[]): readonly string[] {
  return found.length === 0 || found.includes(REGISTRY_PREFIX) ? [REGISTRY_PREFIX] : OPENSHIFT_PREFIXES;
}

async function* oldestFirst(entries: readonly HistoryEntry[]): AsyncGenerator<HistoryEntry> {
  yield* entries.toReversed();
}

/** Returns the prefixes that the user may read, for a user who may not read all keys. etcd lets every user read their own roles. */
async function permittedFolders(etcd: LiveEtcd): Promise<TreePage> {
  const { user } = etcd;
  if (user === undefined) return { items: [] };
  const { roles } = await etcd.call(
    'UserGet',
    async ({ auth }, options) => await auth.userGet({ name: user }, options),
  );
  const answers = await Promise.all(
    roles.map(
      async (role) => await etcd.call('RoleGet', async ({ auth }, options) => await auth.roleGet({ role }, options)),
    ),
  );
  const prefixes = answers
    .flatMap(({ perm }) => perm)
    // Keep the permissions that allow reading and cover exactly one prefix.
    .filter(
      ({ permType, key, range_end: end }) => permType !== 'Write' && end.equals(prefixRange(key).to ?? Buffer.alloc(0)),
    )
    .map(({ key }) => key)
    .toSorted((left, right) => Buffer.compare(left, right));
  return {
    items: prefixes.map((prefix) => ({
      name: keyText(prefix),
      node: prefix.toString('base64url'),
      ...NO_COUNTS,
      select: { prefix: keyText(prefix) },
    })),
  };
}
