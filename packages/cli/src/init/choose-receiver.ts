import { EtcdOpsError, type ObjectStore } from '@etcd-ops/core';
import { terminalLanguage } from '@etcd-ops/texts';
import { isMicrosoftWorkflow, isPagerDuty, parseUrlFile } from '@etcd-ops/alerting';
import type { ChosenCluster } from './choose-cluster.ts';
import type { InitContext } from './init-context.ts';
import { removeReceivers, removesReceiver } from './remove-receivers.ts';
import type { SettingsDraft } from './settings-draft.ts';
import { adoptReceivers, readHostsNotify, hasReceiver } from './shared-secrets.ts';
import { flagName } from '../options/define-command.ts';
import type { HostSecrets } from '../store/host-secrets.ts';

const ASK_FIRST_HOST = {
  en: 'Which webhook should receive alerts? Paste its URL (Slack, Teams, Discord, PagerDuty, DingTalk, Feishu, WeCom or your own), or leave it empty.',
  zh: '出现问题时通知哪个 webhook？请粘贴其 URL（Slack、Teams、Discord、PagerDuty、钉钉、飞书、企业微信或自建），或留空。',
};
const ASK_JOINING_HOST = {
  en: 'The other hosts send alerts to a webhook, so this host needs one too. Paste its URL.',
  zh: '其他主机会把问题通知给一个 webhook，本机也必须如此。请粘贴其 URL。',
};

/**
 * Prompts during `init` for the webhook that receives alerts. There is no prompt if a flag, the configuration file or the settings that the
 * other hosts share already specify a receiver.
 * @throws EtcdOpsError USAGE if the other hosts send notifications, and this host would not.
 */
export async function chooseReceiver(
  context: InitContext,
  store: ObjectStore,
  { name, stored }: ChosenCluster,
  secrets: HostSecrets | undefined,
): Promise<void> {
  const { given, draft, ask, warnings } = context;
  if (secrets !== undefined) adoptReceivers(draft, secrets);
  const removed = removeReceivers(context);
  const wantsNone = removesReceiver(given, 'notifyUrl');
  const otherHostsNotify = stored?.spec !== undefined && (await readHostsNotify(store, name));
  const url =
    hasReceiver(draft) || wantsNone
      ? undefined
      : await ask.secret(otherHostsNotify ? ASK_JOINING_HOST : ASK_FIRST_HOST);
  if (url !== undefined) {
    draft.setSecret('notifyUrlFile', url);
    draft.setDefault('notifyLanguage', terminalLanguage());
    const needsPagerDutyKey = URL.canParse(url) && isPagerDuty(new URL(url)) && !draft.has('notifySecretFile');
    const key = needsPagerDutyKey
      ? await ask.secret({
          en: 'What is the PagerDuty integration key?',
          zh: 'PagerDuty 的集成密钥（integration key）是什么？',
        })
      : undefined;
    if (key !== undefined) {
      draft.setSecret('notifySecretFile', key);
    }
  }
  checkUnsavedUrls(draft);
  // An existing Microsoft workflow already receives the JSON format, so only a new webhook is switched to the Teams format.
  const isNewWebhook = !otherHostsNotify && !draft.earlier.has('notifyUrlFile') && !draft.earlier.has('notifyUrl');
  if (isNewWebhook && !draft.has('notifyFormat') && isWorkflowUrl(draft)) {
    draft.set('notifyFormat', 'teams');
    warnings.push({
      en: 'The webhook looks like a Teams workflow, so messages use the Teams format. For a custom workflow, add --notify-format json.',
      zh: '该 webhook 被视为 Teams 的工作流。若是自建的流程，请加上 --notify-format json。',
    });
  }
  // These receivers are in the bucket, but `adoptReceivers` has not taken them, because they are not authenticated.
  const ignored = (['notifyUrlFile', 'heartbeatUrlFile'] as const)
    .filter((key) => secrets?.fields[key] !== undefined && !draft.has(key) && !removed.includes(key))
    .map((key) => `${URL.parse(secrets!.fields[key]!.trim())?.host ?? '?'} (--${flagName(key)})`);
  if (ignored.length > 0) {
    warnings.push({
      en: `The alert receivers recorded in the bucket are not authenticated: init cannot tell who wrote them, so they are ignored. To use them on this host, pass their flags: ${ignored.join(', ')}.`,
      zh: `bucket 中的通知接收端未经认证，因此本机需要相应的参数：${ignored.join('、')}。`,
    });
  }
  if (!hasReceiver(draft)) {
    if (otherHostsNotify && ignored.length === 0 && !wantsNone) {
      throw missingReceiver(draft, stored.spec?.encryption !== undefined);
    }
    warnings.push({
      en: 'No alerts will be sent. To set up a webhook, run init again with --notify-url.',
      zh: '出现问题时不会通知任何人。请带上 --notify-url 再次运行 init。',
    });
  } else if (stored !== undefined && !otherHostsNotify) {
    warnings.push({
      en: 'If other hosts back up this cluster, they may not send alerts. When this setup is complete, run init on each of those hosts.',
      zh: '若还有其他主机在备份该集群，它们可能不会通知任何人。请随后在每台主机上运行 init。',
    });
  }
}

function isWorkflowUrl(draft: SettingsDraft): boolean {
  try {
    return isMicrosoftWorkflow(new URL(draft.readSecret('notifyUrlFile') ?? ''));
  } catch {
    // An unusable file or URL is reported later, when the receivers are validated.
    return false;
  }
}

function missingReceiver(draft: SettingsDraft, isEncrypted: boolean): EtcdOpsError {
  const withKey = {
    en: "Pass the recovery key with --identity-file. init uses the recovery key to decrypt the shared webhook URL and the daemon's encryption key. The recovery key is not saved. If you pass --notify-url instead, this host sends alerts but cannot run test restores.",
    zh: '请用 --identity-file 给出恢复密钥：它会打开其他主机的 webhook 与守护进程的密钥，自身不会被保存。若改用 --notify-url，本机可以通知，但不能进行恢复测试。',
  };
  const withUrl = {
    en: `Pass --notify-url, or set notify-command in ${draft.path}. To run without alerts, pass --notify-url none.`,
    zh: `请给出 --notify-url，或在 ${draft.path} 中写入 notify-command。若不需要通知，请给出 --notify-url none。`,
  };
  return new EtcdOpsError('USAGE', {
    message: {
      en: 'The other hosts send notifications, but this host has no receiver (a webhook or command for alerts). If the other hosts fail, you would get no alerts',
      zh: '其他主机会发送通知，而它们丢失后本机将无法通知任何人',
    },
    remedy: isEncrypted && !draft.has('identityFile', 'identityCommand') ? withKey : withUrl,
  });
}

/**
 * Validates the notification URLs before they are written to files. Later checks read the URLs from temporary files, whose paths would mean
 * nothing to the user in an error message.
 */
function checkUnsavedUrls(draft: SettingsDraft): void {
  for (const key of ['notifyUrl', 'heartbeatUrl'] as const) {
    const text = draft.secrets.get(draft.get(`${key}File`) ?? '');
    if (text !== undefined) parseUrlFile(text, `--${flagName(key)}`);
  }
}
