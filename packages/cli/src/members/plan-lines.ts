import type { MemberChangeResult } from '@etcd-ops/actions/members';
import type { MemberRecoveryPlan } from '@etcd-ops/actions/recover';
import type { LocalizedText } from '@etcd-ops/texts';

type Step = MemberRecoveryPlan['steps'][number] | MemberChangeResult['steps'][number]['step'];

const addLearner = (name: string): LocalizedText => ({
  en: `Add ${name} as a learner (a non-voting member).`,
  zh: `将 ${name} 添加为 learner（暂无投票权）。`,
});

const SENTENCES: Readonly<Record<Step, (name: string) => LocalizedText>> = {
  backup: () => ({ en: 'Take a full snapshot.', zh: '做一次全量备份。' }),
  remove: (name) => ({ en: `Remove ${name} from the cluster.`, zh: `将 ${name} 移出集群。` }),
  add: addLearner,
  'add-learner': addLearner,
  start: (name) => ({
    en: `Wait for you to start etcd on the host of ${name}. The commands to run are printed when this step begins.`,
    zh: `等待你在 ${name} 的主机上启动 etcd，届时会给出所需的命令。`,
  }),
  promote: (name) => ({
    en: `Promote ${name} to a voting member once it has caught up.`,
    zh: `待 ${name} 复制完数据后，给予其投票权。`,
  }),
  update: (name) => ({ en: `Change the peer URLs of ${name}.`, zh: `修改 ${name} 的 peer URL。` }),
  'move-leader': (name) => ({ en: `Make ${name} the leader.`, zh: `让 ${name} 成为 leader。` }),
  compare: () => ({ en: 'Compare the data of the member with the backups.', zh: '将该成员与备份比较。' }),
  disarm: () => ({ en: 'Disarm the CORRUPT alarm if the data matches.', zh: '若数据一致，则解除 CORRUPT 告警。' }),
};

/** Returns a numbered sentence for each step of a membership change. */
export function planLines(steps: readonly { step: Step; member: string }[]): LocalizedText[] {
  return steps.map(({ step, member }, index) => {
    const { en, zh } = SENTENCES[step](member);
    return { en: `  ${index + 1}. ${en}`, zh: `  ${index + 1}. ${zh}` };
  });
}
