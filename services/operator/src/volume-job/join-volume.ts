import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { asideName, fillMember, isFilled, swapMember } from '@etcd-ops/actions/restore';
import { writeJoiningMember } from '@etcd-ops/core';
import { inPlaceTarget, type JobSettings } from './job-settings.ts';
import { requireVolumeSpace } from './measure-volume.ts';

/**
 * Moves the data of a replaced member aside, and writes the identity of the new member to the volume. It is safe to run again at any time.
 */
export async function joinVolume(settings: JobSettings): Promise<void> {
  const target = inPlaceTarget(settings);
  const { jobMemberId, jobClusterId } = settings;
  if (!isFilled(target) && !existsSync(join(target.dataDir, asideName(target.id)))) {
    await fillMember(target, async (staged) => {
      await requireVolumeSpace(target, { bytes: settings.jobDatabaseBytes });
      await writeJoiningMember(
        { memberId: BigInt(`0x${jobMemberId}`), clusterId: BigInt(`0x${jobClusterId}`) },
        staged,
      );
    });
  }
  await swapMember(target);
}
