import { join } from 'node:path';
import { describeNearlyFull, judgeDisk, kindOf, readHostDisk } from '@etcd-ops/health';
import { stateDirName, userStateRoot } from '@etcd-ops/daemon';
import { exposedStateNotes } from '../status/exposed-state.ts';
import { SERVICE_FOLDERS } from '../settings/service-folders.ts';
import type { InitContext } from './init-context.ts';
import type { ChosenCluster } from './choose-cluster.ts';
import type { PackagedService } from './packaged-service.ts';
import type { ReachedStore } from './reach-store.ts';
import type { SettingsDraft } from './settings-draft.ts';
import { HIDDEN } from './service-files.ts';

interface StatePlan extends ChosenCluster, ReachedStore {
  draft: SettingsDraft;
  service?: PackagedService | undefined;
}

/**
 * Saves the default state directory, so that every user's commands find it in the configuration file. At its next start, the daemon moves
 * a directory of version 0.11 there.
 */
export async function withStateDir<Plan extends StatePlan>(
  { draft, environment }: InitContext,
  plan: Plan,
): Promise<Plan> {
  const { service, storeSpec, etcd } = plan;
  // An earlier setup without the service may have put the state in root's home directory, which systemd hides from the service.
  const isNewToService =
    service !== undefined && (service.unitSource !== undefined || !service.variables['ETCD_OPS_CONFIG']);
  if (isNewToService && HIDDEN.test(draft.get('stateDir') ?? '')) {
    draft.earlier.delete('stateDir');
    draft.values.delete('stateDir');
  }
  if (draft.has('stateDir')) return plan;
  if (storeSpec.provider !== 'Local' && (service !== undefined || etcd === undefined)) return plan;
  const root = service === undefined ? userStateRoot(environment) : SERVICE_FOLDERS.state;
  draft.set('stateDir', join(root, stateDirName(await draft.options(), environment)));
  return plan;
}

/** Warns at the end of `init` if unencrypted state is still in the backup directory. */
export function warnOfExposedState({ draft, name, storeSpec }: StatePlan, { warnings }: InitContext): void {
  const stateDir = draft.get('stateDir');
  if (stateDir !== undefined && draft.has('encryptionRecipients', 'encryptionRecipientsFile')) {
    warnings.push(...exposedStateNotes(name, storeSpec, stateDir));
  }
}

/** Warns if the disk of the state directory is too small for the daemon, or if that disk is shared with etcd and nearly full. */
export async function warnOfSmallDisk({ draft, etcd }: StatePlan, { warnings }: InitContext): Promise<void> {
  if (etcd === undefined) return;
  const stateDir = draft.get('stateDir') ?? SERVICE_FOLDERS.state;
  const disk = await readHostDisk(stateDir);
  const messages = judgeDisk(disk, etcd.databaseBytes).map(({ id, facts }) => kindOf(id).describe(facts).message);
  for (const { en, zh } of messages.length > 0 ? messages : describeNearlyFull(disk, etcd.databaseBytes)) {
    warnings.push({
      en: `${en} Free up space on that disk, or set state-dir in ${draft.path} to a directory on another disk.`,
      zh: `${zh}请腾出空间，或在 ${draft.path} 中把 state-dir 设为其他磁盘上的目录。`,
    });
  }
}
