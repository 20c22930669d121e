import type { UndeleteSummary } from '@etcd-ops/http-api';
import type { LocalizedText } from '@etcd-ops/texts';
import { textsHook } from '../base/preferences.ts';
import { readable } from '../keys/readable.ts';

const EN = {
  pick: ({ en }: LocalizedText) => en,
  endangered: (names: string) => `Kubernetes is about to delete these volumes with their data: ${names}.`,
  keep: (count: number): string => (count === 1 ? 'Keep the volume now' : 'Keep the volumes now'),
  how: 'With the reclaim policy Retain, Kubernetes does not delete a volume, so you have time to restore its claim. To set the policy yourself, run:',
  kept: (names: string) =>
    `These volumes are kept with the policy Retain, which prevents their deletion. The undelete will bind them to their claims again: ${names}.`,
  pending: (names: string) =>
    `The deletion of ${names} is still pending. To cancel the deletion, run the undelete command that is shown on this page, and add \`--cancel-deletion\`.`,
};

const ZH: typeof EN = {
  pick: ({ zh }) => zh,
  endangered: (names) => `Kubernetes 即将删除这些卷及其数据：${names}。`,
  keep: () => '立即保住卷',
  how: '回收策略 Retain 可在 PVC 找回之前保住卷。也可用此命令手动设置：',
  kept: (names) => `这些卷已用 Retain 策略保住。写入此计划后，它们会绑定到原 PVC：${names}。`,
  pending: (names) => `${names} 的删除尚未完成。在此计划的命令中加上 \`--cancel-deletion\` 即可取消。`,
};

export const useVolumeTexts = textsHook({ en: EN, zh: ZH });

export function namesOfVolumes(volumes: NonNullable<UndeleteSummary['volumes']>): string {
  return readable(volumes.map(({ name, claim }) => `${name} (${claim})`).join(', '));
}
