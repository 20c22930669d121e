import { releaseRecordOf } from '@etcd-ops/kubernetes/objects';
import type { Removal } from './deletion-types.ts';
import { containerKeys } from './read-removals.ts';

/**
 * Determines why Kubernetes removed an object. Possible causes are the deletion of its namespace, its CRD or its owner, and the
 * uninstallation of its Helm release.
 */
export class RemovalCauses {
  readonly #registryPrefixes: readonly string[];
  readonly #byKey: Map<string, Removal[]>;
  readonly #byUid: Map<string | undefined, Removal[]>;
  /** The removals of Helm release records, by namespace. */
  readonly #releaseRecords: Map<string | undefined, Removal[]>;
  readonly #causeCache = new Map<Removal, Removal | undefined>();

  constructor(removals: readonly Removal[], registryPrefixes: readonly string[]) {
    const objects = removals.filter(({ object }) => object !== undefined);
    this.#registryPrefixes = registryPrefixes;
    this.#byKey = Map.groupBy(objects, ({ key }) => key);
    this.#byUid = Map.groupBy(objects, ({ object }) => object?.uid);
    this.#releaseRecords = Map.groupBy(objects.filter(isReleaseRecord), ({ object }) => object?.location.namespace);
  }

  /** Returns the causes of a removal, from the direct one to the root cause. Each cause began earlier than its effect. */
  chainOf(removal: Removal): Removal[] {
    const chain: Removal[] = [];
    for (let cause = this.#causeOf(removal); cause !== undefined; cause = this.#causeOf(cause)) chain.push(cause);
    return chain;
  }

  #causeOf(removal: Removal): Removal | undefined {
    if (removal.object === undefined) return undefined;
    if (!this.#causeCache.has(removal)) {
      this.#causeCache.set(removal, this.#containerOf(removal) ?? this.#ownerOf(removal) ?? this.#uninstallOf(removal));
    }
    return this.#causeCache.get(removal);
  }

  /**
   * Finds the removal of the namespace or CRD that caused an object's removal. A namespace or CRD is removed only after all objects in it
   * are gone.
   */
  #containerOf({ object, began }: Removal): Removal | undefined {
    return containerKeys(object!.location, this.#registryPrefixes)
      .flatMap((key) => this.#byKey.get(key) ?? [])
      .find((container) => container.began < began && began < (container.ended ?? Infinity));
  }

  /**
   * Finds the `helm uninstall` that caused an object's removal. Helm first sets its release record to `uninstalling`, and deletes that
   * record last, however long hooks and `--wait` take in between.
   */
  #uninstallOf({ object, began }: Removal): Removal | undefined {
    const { location, release, fitsAnyRelease = false } = object!;
    return this.#releaseRecords
      .get(location.namespace)
      ?.find(
        (record) =>
          record.began < began && began < (record.ended ?? 0) && (fitsAnyRelease || record.object!.release === release),
      );
  }

  /**
   * Finds the removal of the owner that caused an object's removal. The Kubernetes garbage collector deletes an object only when all its
   * owners are gone. An owner that was deleted and then undeleted keeps its uid, so the same owner may have been removed more than once.
   * Only a removal during the object's lifetime is considered.
   */
  #ownerOf({ object, began, created }: Removal): Removal | undefined {
    const owners = object!.ownerUids.map((uid) =>
      this.#byUid.get(uid)?.find((owner) => created < owner.began && owner.began < began),
    );
    if (!owners.every((owner) => owner !== undefined)) return undefined;
    // The owner that was removed last is the cause.
    return owners.toSorted((left, right) => right.began - left.began)[0];
  }
}

export function isReleaseRecord({ object }: Removal): boolean {
  return object !== undefined && releaseRecordOf(object.location) !== undefined;
}
