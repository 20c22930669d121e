import { statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { processEnvironment } from '@etcd-ops/service-kit';
import { isRecent, parseRecord, RECORD_FILE, stateFlags, typedAction, type HostRecord } from './host-record.ts';
import { OUTAGE_IDS } from '../outcome-rules.ts';
import type { HealthProblem } from '../problems/problem.ts';
import type { RecoveryFacts } from '../problems/recovery-problems.ts';

/** Describes an unfinished `etcd-ops recover --ssh` from its progress record. The stopped services are inferred from the step. */
export function recoveryFactsOf(record: HostRecord): RecoveryFacts {
  const { step, ssh = [] } = record;
  const hostFlags = ssh.length === 0 ? [] : ['--ssh', ssh.join(',')];
  const facts = { action: typedAction(record), targetFlags: stateFlags(record), hostFlags, step };
  // `recover quorum` begins when etcd is down already, so it excuses nothing.
  return { ...facts, stopped: stoppedAt(record), beganAt: record.action === 'quorum' ? undefined : record.beganAt };
}

function stoppedAt({ action, step }: HostRecord): RecoveryFacts['stopped'] {
  if (['stop-etcd', 'swap', 'put-back', 'start-etcd'].includes(step)) return 'etcd';
  // `recover quorum` begins when etcd is already down. The other actions leave it running during these steps.
  if (['read-disks', 'build', 'prepare'].includes(step)) return action === 'quorum' ? 'etcd' : 'nothing';
  if (step === 'await-members') return 'starting';
  return step.endsWith('-kubernetes') ? 'kubernetes' : 'nothing';
}

/**
 * Returns the unfinished recovery that this host takes part in. A recovery that keeps no service stopped is reported only for an hour, so
 * that it cannot hide a later outage.
 */
export async function readHostRecovery(
  cluster: string,
  nowMs: number,
  root = processEnvironment()['ETCD_OPS_SYSTEM_ROOT'] ?? '',
): Promise<RecoveryFacts | undefined> {
  // A damaged record is ignored here, because `recover` reports it.
  const record = await readFile(root + RECORD_FILE, 'utf8')
    .then((text) => parseRecord(text, ''))
    .catch(() => undefined);
  // A recovery without a repository records no cluster name, and applies to any cluster.
  if (record === undefined || record.step === 'done' || (record.cluster ?? cluster) !== cluster) return undefined;
  const facts = recoveryFactsOf(record);
  const stopped = observeStopped(record) ?? facts.stopped;
  if (stopped === 'etcd' || stopped === 'kubernetes') return { ...facts, stopped };
  if (!isRecent(record, nowMs)) return undefined;
  // Nothing is kept stopped, but etcd may still be starting.
  return { ...facts, stopped: ['start-etcd', 'await-members'].includes(record.step) ? 'starting' : 'nothing' };
}

/**
 * Returns which services are really stopped, by checking for the files with which a recovery disables services. Returns undefined if this
 * user may not see those files, or if the record does not list them.
 */
function observeStopped({ stopFiles }: HostRecord): RecoveryFacts['stopped'] | undefined {
  if (stopFiles === undefined) return undefined;
  const exists = (path: string): boolean => statSync(path, { throwIfNoEntry: false }) !== undefined;
  try {
    if (exists(stopFiles.etcd)) return 'etcd';
    return stopFiles.kubernetes.some(exists) ? 'kubernetes' : 'nothing';
  } catch {
    return undefined;
  }
}

/**
 * Adds an unfinished recovery to a list of problems. If the recovery is causing an outage, the recovery's details are added to the outage
 * problem, which then advises resuming the recovery. Otherwise the recovery is added as a separate problem.
 */
export function withRecovery(problems: readonly HealthProblem[], recovery: RecoveryFacts | undefined): HealthProblem[] {
  if (recovery === undefined) return [...problems];
  const isCaused = ({ id }: HealthProblem): boolean => recovery.stopped !== 'nothing' && OUTAGE_IDS.includes(id);
  if (!problems.some(isCaused)) return [...problems, { id: 'recovery-unfinished', facts: recovery }];
  return problems.map((one) =>
    isCaused(one) ? ({ ...one, facts: { ...one.facts, recovery } } as HealthProblem) : one,
  );
}

/** Returns whether an unfinished recovery has caused an outage, as `withRecovery` or the alert of another daemon says. */
export function isCausedByRecovery(outage: HealthProblem): boolean {
  if (outage.id === 'quorum-unknown' && outage.facts.alerted?.isOfRecovery === true) return true;
  return 'recovery' in outage.facts && outage.facts.recovery !== undefined;
}
