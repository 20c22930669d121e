import type { LocalizedText } from '@etcd-ops/texts';
import type { MemberStart } from './member-start.ts';

/** Tells where the settings in the start files of a member come from, and which ones could not be known. */
export function settingsNotes({ settings, sources }: MemberStart): LocalizedText[] {
  const { learned, file, differing, leftOut, unknown } = sources;
  const listed = (names: readonly string[], say: (list: string) => LocalizedText): LocalizedText[] =>
    names.length === 0 ? [] : [say(names.join(', '))];
  return [
    ...listed(
      learned.map((name) => `${name}=${settings[name]}`),
      (list) => ({ en: `Settings of the cluster: ${list}.`, zh: `沿用集群的设置：${list}。` }),
    ),
    ...listed(file?.taken ?? [], (list) => ({
      en: `Settings from ${file?.path}: ${list}.`,
      zh: `取自 ${file?.path} 的设置：${list}。`,
    })),
    ...differing.map(({ name, written, inFile }) => ({
      en: `${file?.path} sets ${name} to ${inFile}; the start files have the cluster's ${written}.`,
      zh: `${file?.path} 把 ${name} 设为 ${inFile}；启动文件采用集群的 ${written}。`,
    })),
    ...listed(leftOut, (list) => ({
      en: `Not carried over: ${list}. Add what this member and its version of etcd need.`,
      zh: `未沿用：${list}。请按该成员及其 etcd 版本的需要自行补上。`,
    })),
    ...listed(unknown, (list) => ({
      en: `Not known, so etcd's defaults apply: ${list}. --member-config takes them from a member's configuration.`,
      zh: `无法得知以下设置，将使用 etcd 的默认值：${list}。可用 --member-config 从成员的配置文件中读取。`,
    })),
  ];
}
