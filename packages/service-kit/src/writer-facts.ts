import { hostname } from 'node:os';
import type { ClusterSpec } from '@etcd-ops/bus';
import { machineId, placeOfPids, processStart, type WriterFacts } from '@etcd-ops/core';

export interface WriterOfCluster {
  /** Id of the fleet. */
  writer: string;
  /** Whether the writer is gone when this process is: then others on this machine need not wait for its record to run out. */
  isAlone: boolean;
  seenAtMs: number;
  cluster: Pick<WriterFacts, 'clusterId' | 'timeline' | 'members' | 'formerMembers' | 'auth' | 'headRevision'>;
}

/** What this process writes into the writer record of a cluster. */
export function writerFacts(spec: ClusterSpec, { writer, isAlone, seenAtMs, cluster }: WriterOfCluster): WriterFacts {
  const own = isAlone ? ownProcess() : undefined;
  const machine = machineId();
  return {
    cluster: spec.name,
    writer,
    host: hostname(),
    ...(machine === undefined ? {} : { machine }),
    ...(own && { process: own }),
    endpoints: spec.endpoints,
    ...cluster,
    seenAt: new Date(seenAtMs).toISOString(),
  };
}

/** Returns what tells this process from all others; undefined where the system does not say. */
export function ownProcess(): WriterFacts['process'] {
  const [place, start] = [placeOfPids(), processStart(process.pid)];
  return place === '' || start === undefined ? undefined : { place, pid: process.pid, start };
}
