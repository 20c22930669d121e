import type { WantedRestore } from '@etcd-ops/actions/restore';
import { isEtcdOpsError } from '@etcd-ops/core';
import { ownText, statesOffered, withShownTimes } from '@etcd-ops/texts';
import { canAsk, choose } from '../output/confirm.ts';

type Target = WantedRestore['to'];

/**
 * Plans a restore. If the state at the requested time is unknown, it asks on a terminal which revision to restore instead.
 * @throws EtcdOpsError TIME_UNCERTAIN without a terminal or with --yes; CANCELLED if no revision was chosen.
 */
export async function orChosenState<Plan>(
  to: Target,
  options: { yes: boolean },
  plan: (to: Target) => Promise<Plan>,
): Promise<Plan> {
  try {
    return await plan(to);
  } catch (error) {
    if (!isEtcdOpsError(error, 'TIME_UNCERTAIN') || !canAsk(options)) throw error;
    const { en, zh } = error.localizedMessage;
    const what = {
      en: withShownTimes(`${en}.\nWhich state do you want to restore? Press Enter to cancel.`),
      zh: withShownTimes(`${zh}。\n要恢复哪个状态？直接按回车键则取消。`),
    };
    const states = statesOffered(error.facts);
    const choices = states.map(({ revision, name }) =>
      ownText({ en: `revision ${revision}, ${name.en}`, zh: `revision ${revision}，${name.zh}` }),
    );
    const { timeline, revision } = states[choices.indexOf(await choose({ what, choices }))]!;
    return await plan({ kind: 'revision', timeline, revision });
  }
}
