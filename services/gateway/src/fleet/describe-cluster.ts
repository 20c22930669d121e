import { currentEtcd, failedTaskProblem, groupOf, isMirrorSilent } from '@etcd-ops/health';
import { EARLIER_FAILURES, type ClusterReport, type MirrorReport, type Progress } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import type { ClusterDetails, ClusterMirror, ClusterTask } from '@etcd-ops/http-api';
import type { ClusterMember } from '@etcd-ops/actions/live/schemas';
import {
  describeInstallation,
  describeReport,
  describeStanding,
  type Describe,
  type Wording,
} from './describe-fleet.ts';
import type { FleetReports } from './fleet-lines.ts';

/** Returns the report of one cluster. @throws EtcdOpsError USAGE when there is no such cluster. */
export function requireReport({ clusters }: FleetReports, name: string): ClusterReport {
  const report = clusters.find(({ cluster }) => cluster === name);
  if (report !== undefined) return report;
  throw new EtcdOpsError('USAGE', {
    message: { en: `There is no managed cluster ${name}`, zh: `没有名为 ${name} 的受管集群` },
    remedy: { en: 'Choose a cluster from the list.', zh: '请在列表中选择集群。' },
  });
}

/** Converts a cluster's report into the data of its page in the console: state, members, tasks and mirrors. */
export function describeDetails(
  report: ClusterReport,
  { running, wording, ...fleet }: Omit<FleetReports, 'clusters'> & { running: readonly Progress[]; wording: Wording },
): ClusterDetails {
  const etcd = report.capture?.etcd;
  const { atMs } = fleet;
  const cluster = describeReport(report, fleet, wording);
  return {
    ...describeInstallation(fleet, [cluster], wording),
    cluster,
    ...(report.repository?.lacksKey && { lacksKey: true }),
    ...(etcd === undefined ? {} : { seenAt: etcd.at }),
    // etcd has been seen, but that report is no longer current.
    ...(etcd !== undefined && currentEtcd(report.capture, atMs) === undefined ? { isSilent: true } : {}),
    members: (etcd?.members ?? []).map(({ leader, learner, peerUrl, ...facts }): ClusterMember => ({
      ...facts,
      ...(peerUrl === undefined ? {} : { peerUrl }),
      answers: facts.version !== undefined,
      isLeader: leader === true,
      isLearner: learner === true,
    })),
    alarms: etcd?.alarms ?? [],
    tasks: listTasks(report, running, wording.describe),
    mirrors: (report.mirrors ?? []).map((mirror) => describeMirror(mirror, atMs)),
  };
}

/** Lists a cluster's running tasks, followed by its most recently finished tasks, and the restores that failed before those. */
export function listTasks(report: ClusterReport, running: readonly Progress[], describe: Describe): ClusterTask[] {
  return [
    ...running.filter((one) => !hasEnded(one, report)).map(runningTask),
    ...lastTasks(report, describe),
    ...failedRestores(report, describe),
  ];
}

function failedRestores({ last }: ClusterReport, describe: Describe): ClusterTask[] {
  return (last['restore']?.earlierFailures ?? [])
    .filter(({ at }) => Date.now() - Date.parse(at) < EARLIER_FAILURES.ageMsMax)
    .map((failure) => ({
      kind: 'restore',
      state: 'failed',
      at: failure.at,
      failure: describeStanding({ ...failure, of: 'restore' }, describe),
    }));
}

const MIRROR_STATES = ['copying', 'following', 'paused'] as const;

function describeMirror(report: MirrorReport, nowMs: number): ClusterMirror {
  const { name, target, at, behindRevisions, lagMs, delayMs, compared } = report;
  const state = isMirrorSilent(report, nowMs) ? undefined : MIRROR_STATES.find((known) => known === report.state);
  return {
    name,
    target,
    at,
    state: state ?? 'silent',
    ...(behindRevisions === undefined ? {} : { behindRevisions }),
    ...(lagMs === undefined ? {} : { lagMs }),
    ...(delayMs === undefined ? {} : { delayMs }),
    ...(compared === undefined ? {} : { differences: compared.differences, comparedAt: compared.at }),
  };
}

/**
 * Returns whether the task that sent a progress report has ended. It has ended if a task of the same kind recorded a result at or after the
 * time of the report.
 */
function hasEnded({ kind, at }: Progress, { last }: ClusterReport): boolean {
  const done = last[kind];
  return done !== undefined && Date.parse(done.at) >= Date.parse(at);
}

function runningTask({ kind, at, bytesDone, bytesTotal }: Progress): ClusterTask {
  return { kind, state: 'running', at, bytesDone, ...(bytesTotal === undefined ? {} : { bytesTotal }) };
}

/**
 * Returns the most recent task of each kind, newest first. If a task has failed and is being retried, it is listed instead of the most
 * recent successful task of the same kind.
 */
function lastTasks(report: ClusterReport, describe: Describe): ClusterTask[] {
  const { last, failures } = report;
  // A failure's `of` is a kind of task, or `capture`, which is not a task.
  const kinds = new Set([...Object.keys(last), ...failures.map(({ of }) => of).filter((of) => of !== 'capture')]);
  return [...kinds]
    .flatMap((kind): ClusterTask[] => {
      const failure = failures.find(({ of }) => of === kind);
      if (failure !== undefined) {
        // The console shows similar failures of many clusters as one group.
        const group = groupOf(failedTaskProblem(failure), report).key;
        // The failure of a task that has ended has the time of that task's record.
        const isRetried = failure.at !== last[kind]?.at;
        return [
          {
            kind,
            state: 'failed',
            at: failure.at,
            failure: describeStanding(failure, describe),
            group,
            ...(isRetried && { isRetried }),
          },
        ];
      }
      const done = last[kind];
      if (done === undefined) return [];
      const unproven = kind === 'verify' && done.ok ? whyUnproven(report) : undefined;
      return [{ kind, state: done.ok ? 'done' : 'failed', at: done.at, ...(unproven && { unproven }) }];
    })
    .toSorted((left, right) => Date.parse(right.at) - Date.parse(left.at));
}

/**
 * Returns why a completed `verify` task did not verify the backups: the check `failed`, there was `no-key` to decrypt them, or the result
 * was `open`.
 */
function whyUnproven({ last, proven }: ClusterReport): ClusterTask['unproven'] {
  if (proven?.verdict === 'failed') return 'failed';
  if (last['verify']?.isUnreadable === true) return 'no-key';
  return proven?.verdict === 'open' && proven.revision === undefined ? 'open' : undefined;
}
