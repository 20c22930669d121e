import { PLAIN_SURFACE } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import type { MemberStart } from './member-start.ts';

/** Returns notes that say where the settings in a member's start files come from, and which settings are unknown. */
export function settingsNotes(start: MemberStart, say = PLAIN_SURFACE): LocalizedText[] {
  const { settings, sources } = start;
  const { learned, file, differing, leftOut, unknown } = sources;
  const noteIfAny = (names: readonly string[], describe: (list: string) => LocalizedText): LocalizedText[] =>
    names.length === 0 ? [] : [describe(names.join(', '))];
  // The flag --member-config is suggested only on the default surface, which shows command-line flags.
  const remedy =
    say === PLAIN_SURFACE
      ? "Use --member-config to read them from a member's configuration."
      : 'Add your own values to the start files.';
  return [
    ...assumptionNotes(start, say),
    ...noteIfAny(
      learned.map((name) => `${name}=${settings[name]}`),
      (list) => ({ en: `Settings taken from the cluster: ${list}.`, zh: `沿用集群的设置：${list}。` }),
    ),
    ...noteIfAny(file?.taken ?? [], (list) => ({
      en: `Settings from ${file?.path}: ${list}.`,
      zh: `取自 ${file?.path} 的设置：${list}。`,
    })),
    ...differing.map(({ name, written, inFile }) => ({
      en: `${file?.path} sets ${name} to ${inFile}, but the start files use the cluster's value ${written}.`,
      zh: `${file?.path} 把 ${name} 设为 ${inFile}；启动文件采用集群的 ${written}。`,
    })),
    ...noteIfAny(leftOut, (list) => ({
      en: `Settings not carried over: ${list}. If this member needs any of these settings and its version of etcd supports them, add them to the generated start files.`,
      zh: `未沿用：${list}。请按该成员及其 etcd 版本的需要自行补上。`,
    })),
    ...noteIfAny(unknown, (list) => ({
      en: `The values of these settings are unknown, so etcd's defaults apply: ${list}. ${remedy}`,
      zh: `无法得知以下设置，将使用 etcd 的默认值：${list}。可用 --member-config 从成员的配置文件中读取。`,
    })),
  ];
}

/** Returns notes about the paths and addresses that were guessed, each with the flag that overrides the guess. */
export function assumptionNotes(
  { assumptions, dataDir, settings, sources }: MemberStart,
  say = PLAIN_SURFACE,
): LocalizedText[] {
  const notes: LocalizedText[] = [];
  const files = [
    ...new Set(sources.likeOthers?.filter((name) => name.endsWith('-file')).map((name) => settings[name])),
  ];
  if (files.length > 0) {
    notes.push({
      en: `The certificates are expected at the same paths as on the other members: ${files.join(', ')}.`,
      zh: `证书的位置沿用其他成员：${files.join('、')}。`,
    });
  }
  if (assumptions?.certificates !== undefined) {
    notes.push({
      en: `The certificate paths are unknown, so kubeadm's paths in ${assumptions.certificates} are assumed. If your certificates are elsewhere, pass a member's configuration with --member-config.`,
      zh: `无法得知证书的位置，因此假定为 kubeadm 的 ${assumptions.certificates}。若不在那里，请用 --member-config 给出成员的配置文件。`,
    });
  }
  if (assumptions?.dataDir === true) {
    notes.push({
      en: `The data directory is assumed to be ${dataDir}. Set another directory with ${say.option('start-data-dir')}.`,
      zh: `假定数据目录为 ${dataDir}；可用 --start-data-dir 指定其他目录。`,
    });
  }
  if (assumptions?.clientUrls === true) {
    notes.push({
      en: `Clients are assumed to use port 2379 of the peer host. Set other addresses with ${say.option('client-urls')}.`,
      zh: '假定客户端使用 peer 主机的 2379 端口；可用 --client-urls 指定其他地址。',
    });
  }
  return notes;
}
