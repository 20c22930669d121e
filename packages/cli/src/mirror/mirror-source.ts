import type { MirrorSource } from '@etcd-ops/actions/mirror';
import { lastEvent } from '@etcd-ops/bus';
import { systemClock } from '@etcd-ops/core';
import { findStateDir } from '@etcd-ops/daemon';
import { FOREGROUND_SHARE } from '@etcd-ops/etcd-client/mirror-records';
import { ComparedCluster, LiveSource, RepositorySource } from '@etcd-ops/mirror';
import { openRepository } from '../moments/open-repository.ts';
import type { ProgressLine } from '../output/progress-line.ts';
import { backupsOf, resolveInSource } from './backups-of.ts';
import { EventSource } from './event-source.ts';
import { mappingOf, openSource } from './open-target.ts';
import { runMirror } from './run-mirror.ts';
import type { MirrorCommandOptions } from './mirror-flags.ts';

interface SourceScope {
  /** Collects the resources to close when the command ends. */
  opened: AsyncDisposableStack;
  line: ProgressLine;
  signal: AbortSignal;
}

/**
 * Gives actions such as `mirror status`, `compare` and `promote` access to the source cluster. With --from-cluster they read the live
 * cluster, and otherwise its backups. `liveHead` returns the source's newest revision if it is available. `open` reads the source at the
 * revision that the mirror has replicated so far. The source is opened lazily, so that `promote` also works after the source has been lost.
 */
export function mirrorSource(options: MirrorCommandOptions, scope: SourceScope): MirrorSource {
  return options.fromCluster ? sourceFromCluster(options, scope) : sourceFromBackups(options, scope);
}

function sourceFromCluster(options: MirrorCommandOptions, { opened, signal }: SourceScope): MirrorSource {
  const connect = once(async () => opened.use(await openSource(options, signal)).keys);
  return {
    backups: undefined,
    async liveHead(checkpoint) {
      try {
        const live = new LiveSource(await connect(), {
          mapping: mappingOf(checkpoint),
          mayBeOther: true,
          clock: systemClock,
        });
        const { timeline, revision } = await live.newest(checkpoint);
        return { timeline, revision };
      } catch {
        return undefined;
      }
    },
    async open(checkpoint) {
      const { prefix } = mappingOf(checkpoint);
      const cluster = new ComparedCluster(await connect(), { prefix, share: FOREGROUND_SHARE, clock: systemClock });
      const point = await cluster.find(checkpoint);
      return point && (await cluster.open(point, signal));
    },
  };
}

function sourceFromBackups(options: MirrorCommandOptions, { opened, line, signal }: SourceScope): MirrorSource {
  const backups = once(async () => backupsOf(opened.use(await openRepository(options, signal)), options, signal));
  const onProgress = (phase: string, done: number, total: number): void => line.update(phase, done, total);
  const repository = once(async () => new RepositorySource({ ...(await backups()), onProgress }));
  // `catchUp` below always replicates up to the newest state, so the flags that select a point in time are dropped.
  const { revision: _, time: __, snapshot: ___, ...optionsForLatest } = options;
  return {
    backups: {
      inventory: async () => await (await backups()).readInventory(signal),
      resolve: async (target) => await resolveInSource(await backups(), target, options, signal),
    },
    async liveHead() {
      // The newest revision is the end of the daemon's event stream. It is unknown if NATS is not used or is unreachable.
      if (options.fromRepository) return undefined;
      await using events = new EventSource(options, options.stateDir ?? findStateDir(options));
      const bus = await events.bus().catch(() => undefined);
      const newestEvent = bus && (await lastEvent(bus, options.clusterName).catch(() => undefined));
      return newestEvent && { timeline: newestEvent.timeline, revision: newestEvent.last };
    },
    async open({ revision, source: { timeline } }) {
      const source = await repository();
      return await source.open(await source.find({ kind: 'revision', revision, timeline }, { signal }), signal);
    },
    // With --from-repository, there may be no running mirror process. The action therefore writes the missing changes to the target etcd
    // itself.
    catchUp: options.fromRepository
      ? ({ prefix, toPrefix, leases }) =>
          runMirror({ ...optionsForLatest, prefix, toPrefix, leases, delay: 0 }, { isSilent: true })
      : undefined,
  };
}

/** Returns a function that calls `open` on first use, and then reuses its promise. */
function once<Value>(open: () => Promise<Value>): () => Promise<Value> {
  let opening: Promise<Value> | undefined;
  return () => (opening ??= open());
}
