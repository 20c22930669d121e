import { hostname } from 'node:os';
import type { ClusterSpec } from '@etcd-ops/bus';
import { machineId, pidNamespaceId, processStart } from '@etcd-ops/core';
import type { WriterFacts } from './repository-lease.ts';

export interface WriterOfCluster {
  /** Id of the installation, a single daemon or a fleet of services, that writes the backups. */
  writer: string;
  /**
   * True if this process is the whole installation. The writer record then identifies the process. The next daemon on this machine can
   * check that the process has exited, and need not wait for the record to expire.
   */
  isAlone: boolean;
  seenAtMs: number;
  cluster: Pick<
    WriterFacts,
    | 'clusterId'
    | 'timeline'
    | 'members'
    | 'formerMembers'
    | 'auth'
    | 'headRevision'
    | 'silentMs'
    | 'due'
    | 'isOneOff'
    | 'isRemoved'
    | 'isSuspended'
  >;
}

/** Builds the content of the writer record, which shows other installations who is backing up into a repository. */
export function writerFacts(spec: ClusterSpec, { writer, isAlone, seenAtMs, cluster }: WriterOfCluster): WriterFacts {
  const thisProcess = isAlone ? ownProcess() : undefined;
  const machine = machineId();
  return {
    cluster: spec.name,
    writer,
    host: hostname(),
    ...(machine === undefined ? {} : { machine }),
    ...(thisProcess && { process: thisProcess }),
    endpoints: spec.endpoints,
    deltaPeriodMs: spec.snapshots.deltaPeriodMs,
    ...cluster,
    seenAt: new Date(seenAtMs).toISOString(),
  };
}

/** Identifies this process by its PID namespace, pid and start time. Returns undefined if the system does not provide them. */
export function ownProcess(): WriterFacts['process'] {
  const [pidNamespace, start] = [pidNamespaceId(), processStart(process.pid)];
  return pidNamespace === '' || start === undefined ? undefined : { place: pidNamespace, pid: process.pid, start };
}
