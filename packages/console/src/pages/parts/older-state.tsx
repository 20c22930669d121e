import type { Moment } from '@etcd-ops/http-api';
import { statesOffered } from '@etcd-ops/texts';
import { useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { keepAskedTime, mayBeOlder } from '../base/asked-times.ts';
import { textsHook, usePreferences } from '../base/preferences.ts';
import { adjust, type ClusterRoute } from '../base/route.ts';
import { Icon } from './icon.tsx';
import { Prose } from './prose.tsx';

type Facts = Readonly<Record<string, string>>;

/** The server's texts for these two warnings advise commands and flags. A page has buttons for that. */
const EN = {
  warnings: {
    timeInPause: ({ time, from, to, before, after }: Facts) =>
      `The state at ${time} is unknown, because the capture was paused from ${from} to ${to} while etcd went from revision ${before} to ${after}. The state before the pause was selected. You can also enter a revision in between as the point in time.`,
    timeUncertain: ({ first, last, from, to }: Facts) =>
      `The state may be older than the time that you chose. The exact times of revisions ${first} to ${last} are unknown, but lie between ${from} and ${to}. The state before all of them was selected. You can also enter one of these revisions as the point in time.`,
  } as Record<string, ((facts: Facts) => string) | undefined>,
  goOnWith: (state: string, revision: string) => `Continue with ${state} (revision ${revision})`,
};
const ZH: typeof EN = {
  warnings: {
    timeInPause: ({ time, from, to, before, after }) =>
      `${time} 时的状态未知：捕获在 ${from} 至 ${to} 之间中断，其间 etcd 从 revision ${before} 变为 ${after}。所选的是中断之前的状态。也可以输入两者之间的 revision 作为时间点。`,
    timeUncertain: ({ first, last, from, to }) =>
      `该状态可能早于所选的时间。revision ${first} 至 ${last} 的确切时间未知，只知道在 ${from} 至 ${to} 之间。所选的是它们之前的状态。也可以输入其中某个 revision 作为时间点。`,
  },
  goOnWith: (state, revision) => `使用${state}（revision ${revision}）继续`,
};
const useOlderTexts = textsHook({ en: EN, zh: ZH });
const AFTER_THEM = { en: 'the state after all of them', zh: '它们之后的状态' };

/**
 * Shows the warning that a state may be older than the time that the user chose. Plans and comparisons are requested by revision, so their
 * own responses do not have this warning.
 * @param route If given, buttons choose the point in time of this route from the nearest known states.
 */
export function OlderState({ moment, route }: { moment: Moment | undefined; route?: ClusterRoute }): ReactNode {
  const texts = useOlderTexts();
  const { language } = usePreferences();
  const queries = useQueryClient();
  const index = moment?.warningFacts?.findIndex(mayBeOlder) ?? -1;
  if (moment === undefined || index === -1) return null;
  const { id, facts } = moment.warningFacts![index]!;
  const states =
    id === 'timeUncertain'
      ? [{ revision: Number(facts['last']), timeline: moment.timeline, name: AFTER_THEM }]
      : statesOffered(facts);
  const choose = (chosen: ClusterRoute & { at: string }): void => {
    // Looked up by its revision, the same point in time has no such warning.
    keepAskedTime(chosen.cluster, { id: chosen.at });
    void queries.resetQueries({ queryKey: ['moment', chosen.cluster, chosen.at] });
    adjust(chosen);
  };
  return (
    <div className="plan-warning older-state">
      <Icon sign="warn" />
      <div>
        <p>
          <Prose text={texts.warnings[id]?.(facts as Facts) ?? moment.warnings[index]!} />
        </p>
        {route !== undefined &&
          states.map(({ revision, timeline, name }) => (
            <button
              key={revision}
              type="button"
              className="button"
              onClick={() => choose({ ...route, at: `${revision}@${timeline}` })}
            >
              {texts.goOnWith(name[language], revision.toLocaleString(language))}
            </button>
          ))}
      </div>
    </div>
  );
}
