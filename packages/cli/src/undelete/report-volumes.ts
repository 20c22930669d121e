import { pauseSteps, policySteps, type ManualStep, type VolumeReport } from '@etcd-ops/actions/undelete';
import { keepCommands } from '@etcd-ops/kubernetes/objects';
import { renderTable, shellLine, shellSequence, type Language } from '@etcd-ops/texts';
import { VOLUME_TEXTS } from './volume-texts.ts';

interface Naming {
  language: Language;
  fullNameOf: (key: string) => string;
}

type Volumes = NonNullable<VolumeReport['volumes']>;

const objectName = ({ key }: { key: string }): string => key.slice(key.lastIndexOf('/') + 1);

/**
 * Renders the section about PersistentVolumes in the preview of an undelete or rollback. This section comes first, and is never truncated.
 * A volume is `endangered` if Kubernetes is about to delete its disk, and `kept` if the reclaim policy Retain protects it.
 */
export function volumePlanParagraphs(result: VolumeReport, naming: Naming): string[][] {
  const texts = VOLUME_TEXTS[naming.language];
  const { endangered = [], kept = [] } = Object.groupBy(result.volumes ?? [], ({ state }) => state);
  const commands = keepCommands(endangered.map((volume) => ({ ...volume, name: objectName(volume) })));
  const manualCommandLines =
    commands.length === 0 ? [] : [texts.byHand, ...commands.map((words) => `  ${shellLine(words)}`)];
  return [
    [...endangeredLines(endangered, naming), ...manualCommandLines],
    kept.length === 0 ? [] : [texts.kept, tableOf(kept, naming), ...releasedLines(kept, naming)],
    pendingLines(result, naming),
    manualLines(pauseSteps(result), naming),
  ];
}

export function endangeredLines(endangered: Volumes, naming: Naming): string[] {
  if (endangered.length === 0) return [];
  const heading = VOLUME_TEXTS[naming.language].endangered(endangered.length);
  return [heading, tableOf(endangered, naming), ...releasedLines(endangered, naming)];
}

export function volumeOutcomeLines(result: VolumeReport, naming: Naming): string[] {
  const { volumes = [] } = result;
  const { state, staysKept } = VOLUME_TEXTS[naming.language];
  const { bound = [], other: unbound = [] } = Object.groupBy(volumes, ({ isBound }) =>
    isBound === true ? 'bound' : 'other',
  );
  // A volume stays Retain if GitOps may prune its claim (`keptFrom`), or if its disk may already be gone (`wasReleased`).
  const lineOf = (volume: Volumes[number]): string =>
    volume.state === 'kept' && (volume.keptFrom ?? volume.wasReleased) !== undefined
      ? staysKept(objectName(volume), volume.isBound === true)
      : state[volume.state](objectName(volume), volume.policy);
  return [
    ...volumes.map(lineOf),
    ...releasedLines(
      unbound.filter((volume) => volume.state !== 'lost'),
      naming,
    ),
    ...manualLines(policySteps({ volumes: bound }), naming),
    ...pendingLines(result, naming),
  ];
}

export function manualLines(steps: readonly ManualStep[], { language }: Naming): string[] {
  return steps.flatMap(({ text, commands }) => [
    text[language],
    ...(commands.length === 0 ? [] : shellSequence(commands.map((words) => `  ${shellLine(words)}`)).split('\n')),
  ]);
}

/** Lists the objects whose deletion has begun but not finished, and what the plan does about each. */
function pendingLines({ pendingDeletions = [] }: VolumeReport, { language, fullNameOf }: Naming): string[] {
  if (pendingDeletions.length === 0) return [];
  const texts = VOLUME_TEXTS[language];
  const isStillDeleting = ({ action }: { action: string }): boolean => action === 'await' || action === 'leave';
  const rows = pendingDeletions.map((one) => {
    const note = one.lostOwner !== undefined && isStillDeleting(one) ? ` (${texts.lostOwner(one.lostOwner)})` : '';
    return [fullNameOf(one.key), texts.action[one.action] + note];
  });
  const table = renderTable([texts.headings.object, texts.headings.deletion], rows);
  return [texts.pending, table, ...(pendingDeletions.some(isStillDeleting) ? [texts.cancelHint] : [])];
}

function tableOf(volumes: Volumes, { language, fullNameOf }: Naming): string {
  const { volume, claim, policy } = VOLUME_TEXTS[language].headings;
  return renderTable(
    [volume, claim, policy],
    volumes.map((one) => [objectName(one), fullNameOf(one.claim), one.policy]),
  );
}

/** Names the volumes that had already been released, so that a provisioner may have begun to delete their disks. */
function releasedLines(volumes: Volumes, { language }: Naming): string[] {
  const names = volumes.filter(({ wasReleased }) => wasReleased === true).map(objectName);
  return names.length === 0 ? [] : [VOLUME_TEXTS[language].wasReleased(names.join(', '))];
}
