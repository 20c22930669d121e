import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isForbidden } from '@etcd-ops/core';
import {
  hasSetAside,
  natsOptionsOf,
  readDaemonRecord,
  registeredDaemons,
  findStateDir,
  stoppedDaemons,
  UnflushedMark,
} from '@etcd-ops/daemon';
import type { RepositoryOptions } from '../options/repository-options.ts';
import type { Call } from '../options/call.ts';
import { optionsOfStore } from '../store/options-of-store.ts';
import type { CapturedBy } from '../store/request-flush.ts';
import { isSameStore, type Options } from '../store/locations.ts';
import type { KnownCluster } from './known-cluster.ts';
import type { Host } from './list-known.ts';

/**
 * Finds the daemon or fleet that may have received changes from etcd but not yet uploaded them to the given backup repository. If --bucket
 * is given, a fleet is used only if --nats is on the command line. A NATS address from an environment variable is then ignored, because the
 * user may be recovering from the loss of that NATS server.
 * @param given The options before `resolveTarget` completed them.
 */
export async function findCapture(
  { options, cluster }: { options: Options; cluster: KnownCluster | undefined },
  { options: given, settings }: Pick<Call, 'options' | 'settings'>,
  host: Host,
): Promise<CapturedBy | undefined> {
  // The command may read a secondary store, or the primary store as it was at an earlier time. A daemon's pending uploads would not change
  // what the command reads, so no daemon is needed.
  if ((options['destination'] ?? options['storeAsOf']) !== undefined) return undefined;
  const source = settings.get('nats')?.source;
  const usesGivenNats = source === 'flag' || (source !== undefined && !settings.has('bucket'));
  const nats = cluster?.nats ?? cluster?.fleet ?? (usesGivenNats ? given : undefined);
  if (nats !== undefined) return { nats };
  return cluster?.stateDir === undefined ? await findLocalDaemon(options, host) : { stateDir: cluster.stateDir };
}

/** Finds a local daemon from the records in the state directories. It contacts no daemon, so unrelated daemons cannot delay the command. */
async function findLocalDaemon(options: Options, { environment, service }: Host): Promise<CapturedBy | undefined> {
  const hasBacklog = (stateDir: string): boolean =>
    new UnflushedMark(stateDir, String(options['clusterName'])).read() !== undefined;
  const usual = [
    (options['stateDir'] as string | undefined) ?? findStateDir(options as RepositoryOptions, { environment }),
    (options['daemonStateDir'] as string | undefined) ?? service.state,
    service.state,
    findStateDir(options as RepositoryOptions, { serviceState: service.state }),
    // The installed service runs as a user of its own, whose home is the service's state folder.
    ...[environment, { HOME: service.state }].flatMap(stoppedDaemons).map(({ stateDir }) => stateDir),
  ];
  // The candidates are the running daemons, and the other state directories that have a connection file, a backlog or data set aside.
  const stateDirs = [
    ...registeredDaemons(environment).map(({ stateDir }) => stateDir),
    ...usual.filter((one) => existsSync(join(one, 'nats.json')) || hasBacklog(one) || hasSetAside(one)),
  ];
  const forbiddenStateDir = usual.find((one) => isForbidden(join(one, 'nats.json')));
  const unknown = forbiddenStateDir === undefined ? undefined : { forbiddenStateDir };
  if (stateDirs.length === 0) return unknown;
  const { specsOfStateDir } = await import('../store/daemon-specs.ts');
  const stateDir = stateDirs.find((one) =>
    specsOfStateDir(one).some(
      ({ name, store }) => name === options['clusterName'] && isSameStore(optionsOfStore(store), options),
    ),
  );
  if (stateDir === undefined) return unknown;
  const access = readDaemonRecord(stateDir)?.nats;
  return access === undefined ? { stateDir } : { nats: natsOptionsOf(access) };
}
