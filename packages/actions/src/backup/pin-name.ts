import { EtcdOpsError } from '@etcd-ops/core';
import { ValueError } from '@etcd-ops/texts';
import { parsePinName } from '@etcd-ops/texts/parse';

/** @throws EtcdOpsError USAGE if a pin cannot have this name. */
export function checkedPinName(name: string): string {
  try {
    return parsePinName(name);
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    const message = { en: `A pin cannot be named "${name}"`, zh: `固定点不能命名为 "${name}"` };
    throw new EtcdOpsError('USAGE', { message, remedy: error.said });
  }
}

/** Refuses a name before its backup is taken, because the services would refuse it only afterwards. @throws EtcdOpsError USAGE */
export function requireBackupName(name: string, pins: readonly { name?: string }[]): void {
  const wanted = checkedPinName(name).toLowerCase();
  const taken = pins.find((pin) => pin.name?.toLowerCase() === wanted)?.name;
  if (taken === undefined) return;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `A pin named ${taken} already exists, so no backup was taken`,
      zh: `名为 ${taken} 的固定点已存在，因此没有备份`,
    },
    remedy: {
      en: 'Choose another name. Names that differ only in case count as the same name.',
      zh: '请换一个名称。仅大小写不同的名称视为同一名称。',
    },
  });
}
