import { hostname } from 'node:os';
import { monotonicMs } from '@etcd-ops/core';
import type { Bus } from '../connection.ts';
import type { Progress } from '../messages/tasks/progress.ts';
import type { Task } from '../messages/tasks/task.ts';
import { progressSubject } from '../names.ts';

export interface ProgressReport {
  phase: string;
  bytesDone: number;
  bytesTotal?: number;
  revision?: number;
  timeline?: number;
}

const INTERVAL_MS = 250;

/** Publishes the progress of a task at most four times a second, and every new phase at once. Lost messages do no harm. */
export function progressPublisher(bus: Bus, task: Task, now: () => number): (report: ProgressReport) => void {
  const subject = progressSubject(task.kind, task.cluster, task.id);
  let last: { atMs: number; report: ProgressReport } | undefined;
  return (report) => {
    const atMs = monotonicMs();
    const samePhase = last?.report.phase === report.phase;
    const isPhaseComplete = report.bytesTotal !== undefined && report.bytesDone >= report.bytesTotal;
    if (last !== undefined && samePhase && !isPhaseComplete && atMs - last.atMs < INTERVAL_MS) return;
    const elapsedMs = last === undefined ? 0 : atMs - last.atMs;
    const bytesSinceLast = samePhase && last !== undefined ? report.bytesDone - last.report.bytesDone : 0;
    last = { atMs, report };
    if (!bus.connected) return;
    const message: Progress = {
      version: 1,
      taskId: task.id,
      kind: task.kind,
      cluster: task.cluster,
      host: hostname(),
      at: new Date(now()).toISOString(),
      ...report,
      ...(elapsedMs > 0 && bytesSinceLast > 0
        ? { bytesPerSecond: Math.round((bytesSinceLast * 1000) / elapsedMs) }
        : {}),
    };
    bus.nc.publish(subject, JSON.stringify(message));
  };
}
