import type { Bus, MomentDescription } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { inboxRole, natsAccess, requestOptions } from '@etcd-ops/daemon';
import { sentWarningsIn, terminalLanguage } from '@etcd-ops/texts';
import type { MomentOptions } from '../options/moment-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';
import { ProgressLine, type ProgressMode } from '../output/progress-line.ts';
import type { MomentPoint, Restorers } from '@etcd-ops/actions/reads';
import { writeStderr } from '../output/say.ts';

export interface RemoteOptions extends RemoteReadOptions {
  clusterName: string;
  destination?: string;
  progress: ProgressMode;
}

/** The NATS connection over which a command asks the restorer service of a fleet to read backups. */
export interface RemoteReader extends AsyncDisposable {
  bus: Bus;
  /** The request fields that select the backups. `destination` names a secondary store that holds copies of them. */
  cluster: { cluster: string; destination?: string };
  onProgress: (phase: string, done: number, total: number) => void;
  clearProgress: () => void;
}

/** Connects to the NATS of --nats, so that the fleet's restorer services read the backups in place of this process. */
export async function connectReader(options: RemoteOptions): Promise<RemoteReader> {
  const natsOptions = requestOptions(options);
  const access = natsAccess(natsOptions);
  if (access === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: { en: '--nats does not specify a server', zh: '--nats 没有指明服务器' },
    });
  }
  // The NATS client is imported lazily, because reading local backups does not need it.
  const { connectBus, inboxPrefix } = await import('@etcd-ops/bus');
  // A NATS user may subscribe only to the inbox of its own role.
  const role = inboxRole(natsOptions, 'reader-ops');
  const prefix = role === undefined ? {} : { inboxPrefix: inboxPrefix(role) };
  const bus = await connectBus({ ...access, name: 'etcd-ops read', ...prefix });
  const line = new ProgressLine(process.stderr, options.progress);
  const { clusterName: cluster, destination } = options;
  return {
    bus,
    cluster: { cluster, ...(destination === undefined ? {} : { destination }) },
    onProgress: (phase, done, total) => line.update(phase, done, total),
    clearProgress: () => line.clear(),
    [Symbol.asyncDispose]: async () => {
      line.clear();
      await bus.close();
    },
  };
}

/** Connects to the restorer service at --nats. The connection is closed when `opened` is disposed. */
export async function connectRestorers(options: RemoteOptions, opened: AsyncDisposableStack): Promise<Restorers> {
  const { bus, onProgress, clearProgress } = opened.use(await connectReader(options));
  return { bus, cluster: options.clusterName, onOpening: onProgress, onAnswer: clearProgress };
}

/** Prints the warnings about a point in time that the restorer service has opened. */
export function sayWarnings(moment: Pick<MomentDescription, 'warnings' | 'warningFacts'>): void {
  for (const warning of sentWarningsIn(terminalLanguage(), moment)) writeStderr(`etcd-ops: ${warning}\n`);
}

/** Converts the flags that select a point in time, such as --revision, --time and --before-delete, into the fields of a request. */
export function momentFields(options: MomentOptions): MomentPoint & { beforeDeleteSelected?: true } {
  const { revision, time, snapshot, beforeDelete, beforeDeletePrefix, timeline, allowOlder } = options;
  const orOlder = allowOlder ? true : undefined;
  // A --before-delete without a value ('') refers to the selected keys. That is the default of undelete, so the field is left out.
  const deletedKey = beforeDelete === '' ? undefined : beforeDelete;
  const point = {
    revision,
    time: isoTime(time),
    snapshot,
    beforeDelete: deletedKey,
    beforeDeletePrefix,
    timeline,
  };
  const objectDeletion = {
    beforeDeleteNamespace: options.beforeDeleteNamespace,
    beforeDeleteSelected: options.beforeDeleteObjects && true,
  };
  return given({ ...point, ...objectDeletion, allowOlder: orOlder });
}

export function isoTime(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : new Date(ms).toISOString();
}

export function given(fields: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
