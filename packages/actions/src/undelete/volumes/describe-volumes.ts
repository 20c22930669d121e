import { latin1KeyText } from '@etcd-ops/core';
import { locateIn, type GitOpsOwner } from '@etcd-ops/kubernetes/objects';
import { rootOf, type UndeleteOptions, type UndeletePlan } from '@etcd-ops/undo/undelete';
import type { SavedKeys } from '../read-saved-keys.ts';
import type { VolumeReport } from './keep-volumes.ts';
import { SavedRelations } from './saved-relations.ts';

/** The maximum lengths of the lists in a result, which must fit into one NATS message. */
const [OWNERS_MAX, REPLACED_MAX] = [50, 200];

interface Planned extends Pick<UndeletePlan, 'volumes' | 'pendingDeletions' | 'replacedClaims'> {
  steps: readonly { key: Buffer }[];
}

/**
 * Builds the storage part of an undelete or rollback result:
 * - `volumes` lists the volumes that are set to Retain to protect their disks.
 * - `pendingDeletions` lists the objects that are still terminating.
 * - `replacedClaims` lists the claims that were recreated without their old disk.
 * - `gitOps` lists the controllers, such as Argo CD, whose next sync could undo the writes.
 */
export async function describeVolumes(
  { steps, volumes = [], pendingDeletions = [], replacedClaims = [] }: Planned,
  saved: SavedKeys,
  encryption: UndeleteOptions['encryption'],
): Promise<Omit<VolumeReport, 'claims' | 'registryPrefixes'>> {
  if (saved.keys.every(({ location }) => location === undefined)) return {};
  const relations = new SavedRelations(saved, encryption);
  // The key is the command that pauses the controller, so that each command is listed once.
  const owners = new Map<string, GitOpsOwner>();
  const recordGitOpsOwner = (...keys: string[]): GitOpsOwner | undefined => {
    const owner = relations.gitOpsOf(keys);
    if (owner !== undefined) owners.set(owner.pause.join(' '), owner);
    return owner;
  };
  const reportedVolumes: VolumeReport['volumes'] = [];
  for (const { key, claim, ...rest } of volumes) {
    const location = locateIn(claim, saved.registryPrefixes)!;
    const namespace = `${rootOf(location, saved.registryPrefixes)}/namespaces/${location.namespace}`;
    const owner = recordGitOpsOwner(claim, ...(await relations.usersOf(claim)), namespace, key);
    reportedVolumes.push({
      key: latin1KeyText(key),
      claim: latin1KeyText(claim),
      ...rest,
      ...(owner && { keptFrom: owner.controller }),
    });
  }
  const replaced: VolumeReport['replacedClaims'] = [];
  for (const { key, ...rest } of replacedClaims.slice(0, REPLACED_MAX)) {
    const users = await relations.usersOf(key);
    recordGitOpsOwner(key, ...users);
    replaced.push({
      key: latin1KeyText(key),
      ...rest,
      users: users.map(latin1KeyText),
      revision: revisionWith(key, saved),
    });
  }
  for (const { key } of pendingDeletions) recordGitOpsOwner(key);
  for (const { key } of steps) recordGitOpsOwner(key.toString('latin1'));
  const pending = pendingDeletions.map(({ key, object: _object, ...rest }) => ({ key: latin1KeyText(key), ...rest }));
  return {
    ...(reportedVolumes.length > 0 && { volumes: reportedVolumes }),
    ...(pending.length > 0 && { pendingDeletions: pending }),
    ...(replaced.length > 0 && { replacedClaims: replaced }),
    ...(owners.size > 0 && { gitOps: [...owners.values()].slice(0, OWNERS_MAX) }),
  };
}

/**
 * Returns a revision at which a key can be read from the backups. An undelete may restore its keys from several revisions. Of those
 * revisions, this returns the earliest one at which the key already had its last value.
 */
function revisionWith(name: string, { keys, moment, deletions = [] }: SavedKeys): number {
  const bytes = Buffer.from(name, 'latin1');
  const { modRevision } = keys.find(({ key }) => key.equals(bytes))!;
  const candidates = [moment.facts, ...deletions].flatMap(({ revision }) => (revision >= modRevision ? revision : []));
  return candidates.length === 0 ? modRevision : Math.min(...candidates);
}
