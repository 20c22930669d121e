import { applyMemberRecovery, planMemberRecovery } from '@etcd-ops/actions/recover';
import { assumptionNotes } from '@etcd-ops/actions/start-files';
import { ownText, UsageError } from '@etcd-ops/texts';
import { refuseExistingFiles } from '../members/member-events.ts';
import { planLines } from '../members/plan-lines.ts';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { say } from '../output/say.ts';
import { runRecovery } from './run-recover.ts';
import type { RecoverOptions } from './recover-flags.ts';

/**
 * Replaces lost or damaged members. It prints the commands to run on each member's host, and waits until the user has run them.
 * @throws UsageError; EtcdOpsError NOTHING_TO_DO, MEMBER_CHANGE_REFUSED, PROOF_FAILED, ETCD_*, STORE_*, CANCELLED.
 */
export async function runRecoverMember(given: RecoverOptions, members: readonly string[]): Promise<void> {
  if (members.length === 0) {
    const message = { en: 'recover member needs a member name', zh: 'recover member 需要成员名称' };
    const remedy = {
      en: 'Run recover member <name>. `etcd-ops members` lists the members.',
      zh: '请写 recover member <名称>；`etcd-ops members` 会列出各成员。',
    };
    throw new UsageError([{ message, remedy }]);
  }
  await runRecovery(given, async ({ options, context }) => {
    const plan = await planMemberRecovery({ ...options, members: [...members], timeoutMs: options.timeout }, context);
    const { why, rejoins, alsoRemoved } = plan;
    // Refuse to overwrite the files that start a member, unless the member has already been added. In that case, an interrupted run of this
    // command may have written the files.
    for (const { name, steps: own } of rejoins) if (own.includes('add')) refuseExistingFiles(name, options);
    if (options.plan) {
      for (const note of plan.starts.flatMap((start) => assumptionNotes(start))) say(note);
      if (options.output === 'json') return emitJson(plan.result);
      return emitText([why, ...planLines(plan.order)].map((line) => ownText(line)).join('\n'));
    }
    say(why);
    const removed = [...rejoins.filter((one) => one.steps.includes('remove')), ...alsoRemoved].map(({ name }) => name);
    if (removed.length > 0) {
      const what = {
        en: `${removed.join(', ')} will be removed from the cluster, and will rejoin with the data of the other members.`,
        zh: `将从集群中移除 ${removed.join('、')}，之后以其他成员的数据重新加入。`,
      };
      await confirm({ what, yes: options.yes });
    }
    const result = await applyMemberRecovery(plan, context);
    if (options.output === 'json') emitJson(result);
  });
}
