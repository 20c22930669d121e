import { hostname } from 'node:os';
import { join } from 'node:path';
import { fleetId } from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import { compareStoredEnd, withFences, type StoredEnd, type WriterPoll } from '@etcd-ops/writer';
import { createMetrics, createServiceContext } from '@etcd-ops/service-kit';
import { storeEventStream } from '@etcd-ops/uploader';
import { applyClusters } from '../run/apply-clusters.ts';
import { openPrivateBus } from '../run/private-store.ts';
import { discardBacklog, discardOutdatedBacklog, type DiscardOptions } from './discard-backlog.ts';
import { hasWaiting, isReplaced, judgeBacklog, type BacklogVerdict } from './judge-backlog.ts';

export interface DrainOptions extends DiscardOptions {
  writers: WriterPoll;
  /** Whether this host was the last to write to the repository. If not, the backlog is first compared with the backups. */
  wroteLast: boolean;
  signal: AbortSignal;
}

/**
 * Uploads the backlog of the private NATS server while no daemon is using that server. This does not need etcd, and does not change the
 * records in the store that say which daemon is active. Returns whether the backlog is empty afterwards.
 * @throws EtcdOpsError STATE_DIR_LOCKED, REPOSITORY_IN_USE, BUS_..., STORE_..., CANCELLED.
 */
export async function drainBacklog(options: DrainOptions): Promise<boolean> {
  const { cluster: spec, stateDir, writers, logger, wroteLast, signal } = options;
  const cluster = spec.name;
  await using privateBus = await openPrivateBus({ stateDir, logger });
  const { bus } = privateBus;
  await discardOutdatedBacklog(bus, options);
  if (!(await hasWaiting(bus, cluster))) return true;
  const writer = await fleetId(bus);
  // Without a verdict, the backlog is uploaded as it is.
  const verdict = wroteLast
    ? undefined
    : await judgeBacklog({ bus, store: await writers.openStore(), cluster, signal });
  if (isReplaced(verdict)) {
    await discardBacklog(bus, options);
    return true;
  }
  if (verdict !== undefined && !mayAdd(verdict, await readEvidence(writer, options))) return false;
  // Register the cluster's configuration in NATS again, because it may have changed since the daemon last started. Fencing covers only the
  // stores in the registered configuration.
  // The callback says that no other cluster is to be removed.
  await applyClusters(bus, [spec], () => false);
  const directories = { stateDir, spoolDir: join(stateDir, 'spool') };
  const metrics = createMetrics('etcd-ops');
  await using context = await createServiceContext({ ...directories, bus, logger, metrics, storeSignal: signal });
  // `onOutdated` has nothing to do. If the state directory is older than the backups, the fencing check itself records that fact, and the
  // next upload attempt discards the captured changes.
  const fenced = withFences(context, { writer, signal, onOutdated: () => undefined });
  const { changed, summary } = await storeEventStream(fenced, spec, signal);
  if (changed === true) {
    logger.info('backlog-stored', { cluster, revision: summary.revision });
  }
  return !(await hasWaiting(bus, cluster));
}

export interface Evidence {
  /** Whether this host captured the backlog. The repository records which host used each writer ID. */
  isSameHost: boolean;
  isOtherActive: boolean;
  /** How this host's etcd compares with the end of the backups. It is `away` if etcd is unreachable. */
  etcd: StoredEnd['rows'] | 'away';
}

/**
 * Returns whether a host may upload its backlog although another host has written to the repository in the meantime. The risk is a cloned
 * host: if it started while the store was unreachable, it may have captured the backlog from its own copy of etcd. So a backlog may extend
 * the newest backups only as a last resort, when no daemon can capture those revisions from etcd again.
 */
export function mayAdd(verdict: BacklogVerdict, { isSameHost, isOtherActive, etcd }: Evidence): boolean {
  if (!isSameHost) return false;
  if (verdict === 'fills') return etcd === 'same' || etcd === 'away';
  return verdict === 'extends' && etcd === 'away' && !isOtherActive;
}

async function readEvidence(ownId: string, { cluster, writers, signal }: DrainOptions): Promise<Evidence> {
  const etcd = await compareStoredEnd(await writers.openStore(), cluster, { signal }).then(
    (end) => end?.rows ?? 'unknown',
    (error: unknown) => {
      if (isEtcdOpsError(error) && error.code.startsWith('ETCD_')) return 'away' as const;
      throw error;
    },
  );
  const entries = await writers.list(signal);
  return {
    isSameHost: entries.some(({ writer, record }) => writer === ownId && record.host === hostname()),
    isOtherActive: writers.active(entries.filter(({ writer }) => writer !== ownId)) !== undefined,
    etcd,
  };
}
