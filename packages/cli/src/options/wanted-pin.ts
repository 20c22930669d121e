import { EtcdOpsError } from '@etcd-ops/core';

export interface PinWords {
  name?: string;
  reason?: string;
  until?: number;
}

/**
 * Checks the flags that describe a new pin.
 * @throws EtcdOpsError USAGE
 */
export function wantedPin({ name, reason = name, until }: PinWords) {
  const nowMs = Date.now();
  if (reason === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: { en: 'A pin needs a reason or a name', zh: 'pin 需要说明原因或给出名称' },
      remedy: {
        en: 'Add a reason that explains the pin, such as --reason "before the upgrade", or a name, such as --name before-upgrade.',
        zh: '请为日后查看的人写明原因，如 --reason "升级之前"，或给出 --name before-upgrade。',
      },
    });
  }
  if (until !== undefined && until <= nowMs) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `--until ${new Date(until).toISOString()} is in the past`,
        zh: `--until ${new Date(until).toISOString()} 已经过去`,
      },
    });
  }
  return { name, reason, untilMs: until, nowMs };
}
