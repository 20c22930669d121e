import { EtcdOpsError, keyBytes, type MomentCacheOptions, sendWarnings, type StoredMoment } from '@etcd-ops/core';
import { LISTED_KEYS_MAX } from './schemas/common.ts';
import type { Activity, ActivityQuery, Cluster, Timeline } from './schemas/timeline.ts';
import type { Deleted, DeletedQuery } from './schemas/deleted.ts';
import type {
  FindMomentQuery,
  Moment,
  Opening,
  SearchPage,
  SearchQuery,
  TreePage,
  TreeQuery,
  ValueSearchQuery,
} from './schemas/moments.ts';
import type { History, HistoryQuery, Value, ValueQuery } from './schemas/values.ts';
import type { PlanRequest, UndeleteSummary } from './schemas/undelete-plan.ts';
import type { SnapshotPlan, SnapshotState } from './schemas/snapshots.ts';
import type { Usage, UsageQuery } from './schemas/usage.ts';
import { fieldChanges } from '@etcd-ops/kubernetes/objects';
import { PLAN_MEMORY } from '@etcd-ops/undo/undelete';
import { describeHistory } from './keys/describe-history.ts';
import { KeptAnswers } from './keys/kept-answers.ts';
import { hasSameValue } from './keys/key-tree.ts';
import { measureUsage } from './keys/measure-usage.ts';
import { MomentTrees } from './keys/moment-trees.ts';
import { rangeOfRegistry, registriesOf } from './keys/object-tree.ts';
import { OpenedMoments } from './keys/opened-moments.ts';
import { searchKeys, searchValues } from './keys/search-keys.ts';
import { firstChanges, readValue } from './keys/show-value.ts';
import { usageLevel } from './keys/usage-level.ts';
import type { MomentRef, PageBackups, Reads, SnapshotChoice } from './reads.ts';
import { isoTime, momentId, type ClusterSource } from './sources/cluster-source.ts';
import { continuedTimeline, type RunningKeys } from './sources/continued-timeline.ts';
import { SnapshotFiles, type WantedSnapshot } from './sources/snapshot-files.ts';
import { listDeleted } from '../deleted/list-deleted.ts';
import { readSavedKeys } from '../undelete/read-saved-keys.ts';
import { sendKeys, type SentKeys } from '../undelete/sent-keys.ts';
import type { BackupRepository } from '../reads/read-context.ts';
import type { UndeleteBackups } from '../undelete/undelete-backups.ts';
import { undeleteCommand } from '../undelete/undelete-command.ts';
import { planUndelete } from '../undelete/undelete.ts';
import { undeleteRequestAt } from './undelete/page-request.ts';
import { summarizePlan } from './undelete/summarize-plan.ts';

const CHANGES_SHOWN = 50;

const USAGES_KEPT = 32;

/**
 * Answers the console's queries by reading backup repositories and snapshot files in this process. Most queries are about a cluster's
 * keyspace at one moment. A `momentRef` identifies the cluster and that moment.
 */
export class LocalReads implements Reads {
  readonly #sources: Map<string, ClusterSource>;
  readonly #moments: OpenedMoments;
  readonly #snapshots: SnapshotFiles;
  readonly #trees = new MomentTrees();
  readonly #usages = new KeptAnswers<Usage>(USAGES_KEPT);

  constructor(sources: readonly ClusterSource[], cache: MomentCacheOptions) {
    this.#sources = new Map(sources.map((source) => [source.facts.name, source]));
    this.#moments = new OpenedMoments(cache);
    this.#snapshots = new SnapshotFiles(cache);
  }

  /** Adds a source, or replaces the existing source of the same cluster. */
  add(source: ClusterSource): void {
    this.#sources.set(source.facts.name, source);
  }

  async clusters(): Promise<Cluster[]> {
    return [...this.#sources.values()].map(({ facts }) => facts);
  }

  async timeline(cluster: string): Promise<Timeline> {
    return await this.#source(cluster).timeline();
  }

  async activity(cluster: string, query: ActivityQuery): Promise<Activity> {
    return await this.#source(cluster).activity(query);
  }

  async findMoment(cluster: string, query: FindMomentQuery): Promise<Moment> {
    return await this.#source(cluster).findMoment(query);
  }

  async open(momentRef: MomentRef): Promise<Opening> {
    const source = this.#source(momentRef.cluster);
    const { isOpen, bytesDone, bytesTotal } = await this.#moments.progress(source, momentRef.moment);
    if (!isOpen) return { state: 'opening', bytesDone, bytesTotal };
    return await this.#moments.use(source, momentRef.moment, async (moment) => {
      const { revision, timeline = 0, observedMs, warnings } = moment.facts;
      const [registry] = await registriesOf(moment);
      const firstObject = await moment.keys(rangeOfRegistry(registry!))[Symbol.asyncIterator]().next();
      return {
        state: 'open',
        hasObjects: firstObject.done !== true,
        moment: { id: momentRef.moment, timeline, revision, ...isoTime(observedMs), ...sendWarnings(warnings) },
      };
    });
  }

  async tree(momentRef: MomentRef, query: TreeQuery): Promise<TreePage> {
    const cacheKey = `${momentRef.cluster}\n${momentRef.moment}\n${query.since}`;
    return await this.#withStates(
      momentRef,
      query.since,
      async (...moments) => await this.#trees.page(cacheKey, moments, query),
    );
  }

  async usage(momentRef: MomentRef, query: UsageQuery): Promise<Usage> {
    const { since, limit } = query;
    const measure = async (moment: StoredMoment, before: StoredMoment | undefined): Promise<Usage> =>
      await this.#usages.to(JSON.stringify([momentRef.cluster, momentRef.moment, query]), async () => {
        const level = await usageLevel(moment, query);
        return await measureUsage(moment, before, { level, limit });
      });
    if (since === undefined) return await this.#withStates(momentRef, undefined, measure);
    // Unlike in the other queries, `since` is the earlier state here, so the two states swap places.
    const earlier = { ...momentRef, moment: since };
    return await this.#withStates(earlier, momentRef.moment, async (before, moment) => await measure(moment!, before));
  }

  async search(momentRef: MomentRef, query: SearchQuery): Promise<SearchPage> {
    return await this.#withStates(momentRef, undefined, async (then) => await searchKeys(then, query));
  }

  async searchValues(momentRef: MomentRef, query: ValueSearchQuery): Promise<SearchPage> {
    return await this.#withStates(momentRef, undefined, async (then) => await searchValues(then, query));
  }

  async value(momentRef: MomentRef, { key, since }: ValueQuery): Promise<Value> {
    return await this.#withStates(momentRef, since, async (then, now) => {
      const [pairThen, pairNow] = await Promise.all([then.get(keyBytes(key)), now?.get(keyBytes(key))]);
      const value = pairThen === undefined ? undefined : readValue(pairThen);
      const laterValue = pairNow === undefined ? undefined : readValue(pairNow);
      const changes =
        value === undefined || laterValue === undefined ? [] : fieldChanges(value.fields, laterValue.fields);
      return {
        ...(value === undefined ? {} : { value: value.shown }),
        ...(laterValue === undefined ? {} : { since: laterValue.shown }),
        ...(hasSameValue(pairThen, pairNow) ? { isEqual: true as const } : {}),
        ...firstChanges(changes, CHANGES_SHOWN),
      };
    });
  }

  async history(cluster: string, { key, timeline, before, limit }: HistoryQuery): Promise<History> {
    const source = this.#source(cluster);
    const shownTimeline = timeline ?? (await source.timeline()).newest?.timeline ?? 0;
    const entries = source.history(keyBytes(key), shownTimeline);
    return await describeHistory(entries, { timeline: shownTimeline, before, limit });
  }

  async continuedTimeline(cluster: string, running: RunningKeys): Promise<number | undefined> {
    return await continuedTimeline(this.#source(cluster), running);
  }

  async deleted(cluster: string, { routine, namespace, keysOf, ...query }: DeletedQuery): Promise<Deleted> {
    const request = {
      ...query,
      routine: routine === 'show',
      ...(namespace !== undefined && { namespace: [namespace] }),
    };
    const repository = await requireOwnRepository(this.#source(cluster));
    if (keysOf === undefined) return await listDeleted(request, repository, {});
    const list = await listDeleted({ ...request, limit: 0 }, repository, { namedKeysMax: LISTED_KEYS_MAX });
    const deletions = list.deletions.filter(({ id, accident }) => id === keysOf || accident?.id === keysOf);
    return { ...list, deletions, total: deletions.length };
  }

  async planAgainstBackup(momentRef: MomentRef, body: PlanRequest): Promise<UndeleteSummary> {
    const { now } = body;
    if (now === undefined) {
      throw new EtcdOpsError('USAGE', {
        message: {
          en: 'The request for an undelete plan needs the field `now`, which names a later point in time to compare with',
          zh: '生成计划需要 `now`：一个用于比较的更晚的时间点',
        },
      });
    }
    const request = undeleteRequestAt(momentRef, body);
    // The plan's memory is taken from a budget that all requests of this process share.
    using memory = PLAN_MEMORY.begin();
    return await this.#moments.use(this.#source(momentRef.cluster), now, (moment) =>
      this.withBackups(momentRef, body, async ({ backups, flags }) => {
        const target = { kind: 'backup' as const, moment };
        const { result } = await planUndelete(request, { backups, target, memory, allowsEmpty: true });
        return {
          ...summarizePlan(result, body, flags),
          comparedWith: { revision: moment.facts.revision, ...isoTime(moment.facts.observedMs) },
          command: undeleteCommand({ ...request, registryPrefix: result.registryPrefixes! }, flags),
        };
      }),
    );
  }

  async withBackups<Result>(
    momentRef: MomentRef,
    _body: PlanRequest,
    use: (opened: PageBackups & { backups: UndeleteBackups }) => Promise<Result>,
  ): Promise<Result> {
    const source = this.#source(momentRef.cluster);
    return await this.#moments.use(source, momentRef.moment, async (moment) => {
      await using resources = new AsyncDisposableStack();
      const backups: UndeleteBackups = {
        // A deletion of many keys can span several revisions, and a key may have been edited during them. The last value of that key is
        // then read from a later revision than the revision that the console shows.
        open: async ({ revision = moment.facts.revision, timeline = 0 }) =>
          revision === moment.facts.revision
            ? moment
            : await this.#openScoped(source, momentId({ revision, timeline }), resources),
        repository: async (isForSearch) => await (isForSearch ? requireOwnRepository(source) : source.repository?.()),
      };
      return await use({ backups, flags: source.flags });
    });
  }

  /** Reads the keys and values for an undelete, for a console that can reach the running cluster but cannot read the backups. */
  async keysToUndelete(momentRef: MomentRef, body: PlanRequest): Promise<SentKeys> {
    using memory = PLAN_MEMORY.begin();
    return await this.withBackups(momentRef, body, async ({ backups }) =>
      sendKeys(await readSavedKeys(undeleteRequestAt(momentRef, body), { backups, memory })),
    );
  }

  async planSnapshot(momentRef: MomentRef, choice: SnapshotChoice): Promise<SnapshotPlan> {
    return await this.#snapshots.plan(this.#wanted(momentRef, choice));
  }

  async snapshot(momentRef: MomentRef, choice: SnapshotChoice): Promise<SnapshotState> {
    return await this.#snapshots.state(this.#wanted(momentRef, choice));
  }

  async openSnapshot(momentRef: MomentRef, choice: SnapshotChoice): ReturnType<SnapshotFiles['open']> {
    return await this.#snapshots.open(this.#wanted(momentRef, choice));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#snapshots[Symbol.asyncDispose]();
    await this.#moments[Symbol.asyncDispose]();
  }

  #wanted({ cluster, moment }: MomentRef, choice: SnapshotChoice): WantedSnapshot {
    return { source: this.#source(cluster), moment, ...choice };
  }

  #source(cluster: string): ClusterSource {
    const source = this.#sources.get(cluster);
    if (source !== undefined) return source;
    throw new EtcdOpsError('NO_BACKUP', {
      message: { en: `There is no cluster ${cluster}`, zh: `没有名为 ${cluster} 的集群` },
      remedy: {
        en: `Available: ${[...this.#sources.keys()].join(', ')}.`,
        zh: `现有：${[...this.#sources.keys()].join('、')}。`,
      },
    });
  }

  /** Opens the state at a point in time, and keeps it open until `resources` is disposed. */
  async #openScoped(source: ClusterSource, id: string, resources: AsyncDisposableStack): Promise<StoredMoment> {
    // The state stays open only while the callback runs. So the callback hands the state out, and then waits to be released.
    const [opened, released] = [Promise.withResolvers<StoredMoment>(), Promise.withResolvers<void>()];
    const inUse = this.#moments
      .use(source, id, async (moment) => {
        opened.resolve(moment);
        await released.promise;
      })
      .catch(opened.reject);
    resources.defer(async () => {
      released.resolve();
      await inUse;
    });
    return await opened.promise;
  }

  /**
   * Opens the requested state and, if given, the later state `since`, and runs `read`. The later state is opened first, because its
   * database usually also contains the revisions of the earlier state. This saves a second restore.
   */
  async #withStates<Result>(
    { cluster, moment }: MomentRef,
    since: string | undefined,
    read: (then: StoredMoment, now: StoredMoment | undefined) => Promise<Result>,
  ): Promise<Result> {
    const source = this.#source(cluster);
    if (since === undefined) {
      return await this.#moments.use(source, moment, async (then) => await read(then, undefined));
    }
    return await this.#moments.use(
      source,
      since,
      async (now) => await this.#moments.use(source, moment, async (then) => await read(then, now)),
    );
  }
}

/** @throws EtcdOpsError USAGE for a snapshot file or another tool's backups, in which the console cannot search for deletions. */
async function requireOwnRepository(source: ClusterSource): Promise<BackupRepository> {
  const repository = await source.repository?.();
  if (repository !== undefined) return repository;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: 'The console lists deletions only from an etcd-ops repository',
      zh: '控制台只能列出 etcd-ops 仓库中的删除记录',
    },
    remedy: (say) => ({
      en: `For the backups of another tool, run ${say.command('deleted')}.`,
      zh: `其他工具的备份请使用 ${say.command('deleted')}。`,
    }),
  });
}
