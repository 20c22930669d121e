import type { LocalizedText } from '@etcd-ops/messages';
import type { FirstBackup } from './backup-first.ts';

export function describeBackup({ revision, place }: FirstBackup): LocalizedText {
  return { en: `backed up revision ${revision}: ${place}`, zh: `已备份到 revision ${revision}：${place}` };
}
