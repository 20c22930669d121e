import { EtcdOpsError } from '@etcd-ops/core';
import type { InitContext } from './init-context.ts';
import { hasReceiver } from './shared-secrets.ts';

const QUESTION = { en: 'Has the test message arrived?', zh: '测试消息是否已送达？' };

/**
 * Asks the user whether the test notification has arrived, because a receiver may accept a message and never show it.
 * @throws EtcdOpsError NOTIFICATION_REFUSED
 */
export async function confirmDelivery({ draft, ask }: Pick<InitContext, 'draft' | 'ask'>): Promise<void> {
  if (!hasReceiver(draft) || (await ask.yesOrNo(QUESTION, false)) !== false) {
    return;
  }
  throw new EtcdOpsError('NOTIFICATION_REFUSED', {
    message: {
      en: 'The test message was accepted by the receiver but has not arrived, so the setup is not complete',
      zh: '测试消息已被接受但未送达，因此设置尚未完成',
    },
    remedy: {
      en: `Run init again with --overwrite and the correct --notify-format or --notify-url. The other settings are kept in ${draft.path}.`,
      zh: `请带上 --overwrite 以及正确的 --notify-format 或 --notify-url 再次运行 init；它会沿用 ${draft.path} 中的设置。`,
    },
  });
}
