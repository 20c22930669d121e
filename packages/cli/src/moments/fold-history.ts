import {
  locateIn,
  readLifecycle,
  REGISTRY_PREFIX,
  releaseRecordOf,
  type NotedEntry,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';
import { formatCount, formatNumberOf, type LocalizedText } from '@etcd-ops/texts';

/** The field managers of Kubernetes' own programs. */
const CONTROLLERS = /^(?:kube-controller-manager|kube-scheduler|kube-apiserver|kubelet|k3s)\b/;
const BOOKKEEPING_KINDS = new Set(['Event', 'Lease', 'Endpoints', 'EndpointSlice']);
/**
 * Kinds of Kubernetes objects that controllers routinely replace. The record of a deletion does not say whether a controller owned the
 * object. However, nearly all objects of these kinds are owned by a controller.
 */
const REPLACED_KINDS = new Set(['Pod', 'ReplicaSet', 'ControllerRevision']);
/** How many entries of a run are shown. A run is a series of similar changes, each within `RUN_GAP_MS` of the previous one. */
const RUN_SHOWN_MAX = 3;
const RUN_GAP_MS = 10_000;

/** Shortens the output of `etcd-ops history` for Kubernetes: hides routine changes by controllers, and collapses runs of similar ones. */
export class HistoryFolder {
  readonly #registryPrefixes: readonly string[];
  /** The keys of the objects whose kind is in `REPLACED_KINDS`, but that no controller owned when they were seen. */
  readonly #standalone = new Set<string>();
  #routineCount = 0;
  /** The current run. `like` is what its entries have in common. */
  #run = { like: '', length: 0, lastMs: 0 };

  constructor(registryPrefixes: readonly string[] = [REGISTRY_PREFIX]) {
    this.#registryPrefixes = registryPrefixes;
  }

  /** Returns whether an entry is shown, and a line that summarizes the preceding run of similar entries. */
  next(entry: NotedEntry): { isShown: boolean; before?: LocalizedText | undefined } {
    const location = locateIn(entry.key.toString('latin1'), this.#registryPrefixes);
    // A key that is not a Kubernetes object is always shown.
    if (location === undefined) return { isShown: true, before: this.#endRun() };
    if (this.#isRoutine(entry, location)) {
      this.#routineCount++;
      return { isShown: false };
    }
    const { put, note, reachedMs = 0 } = entry;
    // Changes are similar if they have the same resource, operation (create, update or delete), field managers and changed fields.
    const similarity = JSON.stringify([
      location.plural,
      put && put.version === 1,
      note?.managers,
      note?.fields?.map(({ path }) => path),
    ]);
    const continuesRun = similarity === this.#run.like && reachedMs - this.#run.lastMs <= RUN_GAP_MS;
    const before = continuesRun ? undefined : this.#endRun();
    this.#run = { like: similarity, length: this.#run.length + 1, lastMs: reachedMs };
    return { isShown: this.#run.length <= RUN_SHOWN_MAX, before };
  }

  /** Returns the closing lines of the output, which say how many changes were hidden. */
  end(): LocalizedText[] {
    const count = this.#routineCount;
    const routine = {
      en: `Not shown: ${formatNumberOf(count, 'change')} by controllers, such as events, pods and status; --show-all lists them.\n`,
      zh: `未显示控制器的 ${formatCount(count)} 次变更，如事件、Pod 和 status；--show-all 可列出。\n`,
    };
    return [this.#endRun(), count === 0 ? undefined : routine].filter((line) => line !== undefined);
  }

  #endRun(): LocalizedText | undefined {
    const hidden = this.#run.length - RUN_SHOWN_MAX;
    this.#run = { like: '', length: 0, lastMs: 0 };
    if (hidden <= 0) return undefined;
    const indent = ' '.repeat(15);
    return {
      en: `${indent}... and ${formatCount(hidden)} more like these; --show-all lists all\n`,
      zh: `${indent}……另有 ${formatCount(hidden)} 次同类变更；--show-all 列出全部\n`,
    };
  }

  #isRoutine({ key, put, note }: NotedEntry, location: ObjectLocation): boolean {
    const { kind = '' } = location;
    // One line per Helm command is enough, so only the creation of a release record is shown.
    if (put !== undefined && put.version > 1 && releaseRecordOf(location) !== undefined) return true;
    // Kubernetes creates this service account in every new namespace.
    if (put?.version === 1 && kind === 'ServiceAccount' && location.name === 'default') return true;
    const { managers = [], fields = [], moreFields } = note ?? {};
    const isByController = managers.length > 0 && managers.every((name) => CONTROLLERS.test(name));
    // Detect an update of only `.status` from the list of changed fields. The field manager cannot be used for this, because a write that
    // only removes a field records no manager. The list may be truncated, but status fields sort last. So if all listed fields are status
    // fields, nothing else changed.
    const listsOnlyStatus = fields.length > 0 && fields.every(({ path }) => /^status\b/.test(path));
    const isStatusUpdate = listsOnlyStatus && (moreFields === undefined || managers.length > 0);
    if (isByController || isStatusUpdate) return true;
    // Here, a field manager means that a user's tool wrote the object. Such a change to endpoints is shown.
    if (BOOKKEEPING_KINDS.has(kind)) return kind === 'Event' || kind === 'Lease' || managers.length === 0;
    if (!REPLACED_KINDS.has(kind)) return false;
    const name = key.toString('latin1');
    // Remember an object without a controller, so that its later deletion is shown too.
    if (put !== undefined && readLifecycle(put.value)?.hasController === false) this.#standalone.add(name);
    return managers.length === 0 && !this.#standalone.has(name);
  }
}
