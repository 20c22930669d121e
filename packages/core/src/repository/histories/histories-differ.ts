import { EtcdOpsError } from '../../base/errors.ts';
import type { LocalizedText } from '../../base/localized-text.ts';
import type { Surface } from '../../base/remedy/remedy.ts';
import { timeOf } from './backup-signs.ts';
import { DivergedTimeline } from './diverged-timeline.ts';
import type { History } from './split-histories.ts';
import { stateName } from './state-name.ts';

/** A history, and the revision to which a request leads in it. The revision is undefined if its backups cannot restore the request. */
export interface Offer {
  history: History;
  revision: number | undefined;
}

/**
 * Returns the refusal to choose between diverged histories. The fact `states` has the name of each history's state, separated by
 * spaces, in the order in which the remedy numbers them.
 */
export function historiesDiffer(diverged: DivergedTimeline, offers: readonly Offer[]): EtcdOpsError {
  const { timeline } = diverged;
  const histories = offers.map(({ history }) => history);
  const revision = DivergedTimeline.firstDifference(histories);
  const sorted = offers.toSorted((a, b) => Number(a.revision === undefined) - Number(b.revision === undefined));
  const names = sorted.map(
    (offer) => offer.revision && stateName(offer.revision, diverged.ownBackups(offer.history)[0]!),
  );
  const described = (say: Surface): LocalizedText[] =>
    sorted.map((offer, index) => {
      const about = describeHistory(diverged, offer.history, histories);
      const command = names[index] && say.command('restore', '--snapshot', names[index]);
      return {
        en: `History ${index + 1} ${about.en}. ${command ? `To use its revision ${offer.revision}: ${command}` : 'Its backups cannot restore this point in time'}.`,
        zh: `历史 ${index + 1}：${about.zh}。${command ? `使用它的 revision ${offer.revision}：${command}` : '它的备份无法恢复该时间点'}。`,
      };
    });
  const isSettled = histories.some((history) => diverged.fullsAfter(history).length > 0);
  const outlook = isSettled
    ? { en: '', zh: '' }
    : {
        en: ' If etcd still runs, its next full snapshot settles which history is the newest.',
        zh: '如果 etcd 仍在运行，它的下一个全量备份会确定哪段历史是最新的。',
      };
  return new EtcdOpsError('PROOF_FAILED', {
    message: {
      en: `The backups of timeline ${timeline} contain ${offers.length} different histories from revision ${revision} on. Two writers uploaded them, as when an upload of the previous host arrives after etcd was restored`,
      zh: `时间线 ${timeline} 的备份从 revision ${revision} 起包含 ${offers.length} 段不同的历史。它们由两个写入方上传，例如 etcd 恢复之后，前一台主机的上传才到达`,
    },
    remedy: (say) => ({
      en: [`Choose a history.${outlook.en}`, ...described(say).map(({ en }) => en)].join(' '),
      zh: [`请选择一段历史。${outlook.zh}`, ...described(say).map(({ zh }) => zh)].join(''),
    }),
    facts: { revision, timeline, states: names.filter(Boolean).join(' ') },
  });
}

function describeHistory(diverged: DivergedTimeline, history: History, offered: readonly History[]): LocalizedText {
  const host = diverged.hostOf(history);
  const firstMs = diverged.ownBackups(history).reduce((first, backup) => Math.min(first, timeOf(backup)), Infinity);
  const [from, to] = [new Date(firstMs).toISOString(), new Date(history.lastTimeMs).toISOString()];
  const times =
    from === to ? { en: `at ${to}`, zh: `于 ${to}` } : { en: `from ${from} to ${to}`, zh: `于 ${from} 至 ${to}` };
  const isEnded = (one: History): boolean => diverged.fullsAfter(one).length > 0;
  const fate = isEnded(history)
    ? { en: ', and etcd did not continue it', zh: '，etcd 没有延续这段历史' }
    : offered.every((other) => other === history || isEnded(other))
      ? { en: ', and etcd continued it', zh: '，etcd 延续的是这段历史' }
      : history === diverged.histories[0]
        ? { en: ', and was written last', zh: '，是最后写入的历史' }
        : { en: '', zh: '' };
  return {
    en: `was backed up${host === undefined ? '' : ` by ${host}`} ${times.en}, reaches revision ${history.lastRevision}${fate.en}`,
    zh: `${host === undefined ? '' : `由 ${host} `}${times.zh} 备份，到 revision ${history.lastRevision} 为止${fate.zh}`,
  };
}
