import { ruleOf, UNSTORED_MS } from '@etcd-ops/health';
import { monotonicMs, type Clock } from '@etcd-ops/core';
import type { Observation } from '@etcd-ops/alerting';
import { WriterWait, type ServiceContext } from '@etcd-ops/service-kit';

/**
 * Returns a function that marks problems as expected while the daemon is waiting until it may write to the repository (`WriterWait`). After
 * a long power failure, the backups are already overdue at startup, and would otherwise trigger an alert during that wait.
 *
 * Each failed request to the store restarts the wait, so the wait may never end. Problems are therefore marked for at most `UNSTORED_MS`,
 * which is how late an upload may normally be before it is reported.
 */
export function markingExpectedDelay(
  uploadPause: ServiceContext['uploadPause'],
  clock: Clock,
): (observation: Observation) => Observation {
  let beganMs: number | undefined;
  return (observation) => {
    if (!(uploadPause?.() instanceof WriterWait)) return observation;
    beganMs ??= monotonicMs(clock);
    if (monotonicMs(clock) - beganMs > UNSTORED_MS) return observation;
    const findings = observation.findings.map((finding) => {
      const { problem } = finding;
      const needsUpload = ruleOf(problem).group === 'storing' || ['copy-late', 'full-old'].includes(problem.id);
      return needsUpload ? { ...finding, isExpected: true } : finding;
    });
    // No task runs while the daemon waits for permission to write. It is therefore unknown whether an earlier task failure has been
    // resolved.
    const wouldShow: Observation['wouldShow'] = (alert) =>
      !['backup-fails', 'task-fails'].includes(alert.id) && observation.wouldShow(alert);
    return { ...observation, findings, wouldShow };
  };
}
