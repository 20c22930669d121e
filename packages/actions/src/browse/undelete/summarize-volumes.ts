import { keepCommands } from '@etcd-ops/kubernetes/objects';
import type { VolumeReport } from '../../undelete/volumes/keep-volumes.ts';
import { oldDiskSteps, pauseSteps, policySteps } from '../../undelete/volumes/manual-steps.ts';
import type { UndeleteSummary } from '../schemas/undelete-plan.ts';

type VolumeSummary = Pick<
  UndeleteSummary,
  'volumes' | 'keepCommands' | 'pendingDeletions' | 'emptyClaims' | 'manualSteps'
>;

/**
 * Summarizes for the console how an undelete or a rollback affects PersistentVolumes and their claims. A volume is `endangered` while its
 * reclaim policy may still delete its disk. `keepCommands` prevent that by setting the policy to Retain.
 */
export function summarizeVolumes(report: VolumeReport, nameOf: (key: string) => string): VolumeSummary {
  const { claims = [], pendingDeletions = [] } = report;
  // `key` and `claim` are etcd keys. A volume's key ends in its name, and a claim's key ends in `namespace/name`.
  const volumes = (report.volumes ?? []).map(({ key, claim, policy, state }) => ({
    name: key.split('/').at(-1)!,
    claim: claim.split('/').slice(-2).join('/'),
    policy,
    isEndangered: state === 'endangered',
  }));
  const endangered = report.volumes?.filter(({ state }) => state === 'endangered') ?? [];
  const commands = keepCommands(endangered.map((one) => ({ ...one, name: one.key.split('/').at(-1)! })));
  // These claims are restored without their data: their volume is `gone`, is `taken` by another claim, or will be new and `empty`.
  const emptied = claims.filter(({ data }) => ['gone', 'taken', 'empty'].includes(data));
  const commandFlags: string[] = [];
  const manualSteps = [...pauseSteps(report), ...oldDiskSteps(report, commandFlags), ...policySteps(report)];
  return {
    ...(manualSteps.length > 0 && { manualSteps }),
    ...(volumes.length > 0 && { volumes }),
    ...(commands.length > 0 && { keepCommands: commands }),
    ...(pendingDeletions.length > 0 && { pendingDeletions: pendingDeletions.map(({ key }) => nameOf(key)) }),
    ...(emptied.length > 0 && { emptyClaims: emptied.map(({ key }) => nameOf(key)) }),
  };
}
