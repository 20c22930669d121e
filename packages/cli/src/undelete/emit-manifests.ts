import { EtcdOpsError, keyText } from '@etcd-ops/core';
import { describeLocation } from '@etcd-ops/kubernetes/objects';
import {
  planManifests,
  type ManifestCaveat,
  type ManifestNote,
  type ManifestOmission,
  type DecodedKey,
} from '@etcd-ops/undo/undelete';
import { formatCount, formatNumberOf, oneLine, terminalLanguage, type LocalizedText } from '@etcd-ops/texts';
import { joinYaml, renderYaml } from '../output/render-object.ts';
import { writeStderr } from '../output/say.ts';

const OMISSION_HEADINGS: Readonly<Record<ManifestOmission, LocalizedText>> = {
  generated: { en: 'Omitted, because Kubernetes recreates them', zh: '已省略，Kubernetes 会自行生成' },
  finished: {
    en: 'Omitted, because they had already finished, and applying them would run them again',
    zh: '已省略，它们已运行结束，应用后会再次运行',
  },
  snapshot: {
    en: 'Omitted, because applying them would take new snapshots under the old names',
    zh: '已省略，应用后会以旧名称重新创建这些快照',
  },
  'deleted-then': { en: 'Omitted, because they were already being deleted', zh: '已省略，当时已开始删除' },
  encrypted: {
    en: 'Omitted, because they are encrypted at rest (see --encryption-config)',
    zh: '已省略，它们已静态加密（参见 --encryption-config）',
  },
  unreadable: {
    en: 'Omitted, because they cannot be read as Kubernetes objects',
    zh: '已省略，它们不是可读取的 Kubernetes 对象',
  },
};

const COLON: LocalizedText = { en: ':', zh: '：' };

const omittedEvents = (count: number): LocalizedText => ({
  en: `Omitted: ${formatNumberOf(count, 'event')}`,
  zh: `已省略 ${formatCount(count)} 个事件`,
});

const CAVEAT_HEADINGS: Readonly<Record<ManifestCaveat, LocalizedText>> = {
  token: {
    en: 'Printed without their old token; Kubernetes issues a new one',
    zh: '不含旧 token，Kubernetes 会签发新 token',
  },
  'volume-retained': {
    en: "Printed with an extra manifest that binds their volume again. Remove that manifest before you apply the file a second time. Also remove it if the volume now belongs to another claim, or if the volume's disk is gone",
    zh: '附带重新绑定其卷的清单；再次应用之前，或该卷已被其他 PVC 使用、磁盘已不存在时，请删除该清单',
  },
  'volume-deleted': {
    en: 'Printed without their volume, which no longer existed or had the reclaim policy Delete; they will get a new, empty volume',
    zh: '不含原来的卷（它已不存在或回收策略为 Delete）：将获得新的空卷',
  },
  'unknown-field': {
    en: 'kubectl will reject these manifests, because this version of etcd-ops has no name for one of their fields. That field is printed as its protobuf number. Remove that field, or run undelete without -o yaml',
    zh: 'kubectl 会拒绝这些清单，因为当前 etcd-ops 只知道某个字段的编号；请删除该字段，或不带 -o yaml 运行 undelete',
  },
  'old-version': {
    en: 'Printed in the API version in which they were stored, which the cluster may not serve',
    zh: '使用存储时的 API 版本，集群可能不提供该版本',
  },
};

/**
 * Prints the objects as one file for `kubectl apply`. Objects that are omitted or modified are listed on stderr.
 * @throws EtcdOpsError UNDELETE_INCOMPLETE, after printing, when an object could not be read.
 */
export async function emitManifests(saved: readonly DecodedKey[], options: { generated: boolean }): Promise<void> {
  const { manifests, omitted, caveats } = planManifests(saved, options);
  const language = terminalLanguage();
  const lineOf = ({ key, object, detail }: ManifestNote<string>): string => {
    const name = object === undefined ? keyText(key) : describeLocation(object);
    const namespacePart = object?.namespace === undefined ? '' : `${object.namespace} `;
    return `  ${oneLine(namespacePart + name + (detail === undefined ? '' : ` (${detail})`))}\n`;
  };
  const printNotes = <Reason extends string>(
    notes: ManifestNote<Reason>[],
    texts: Record<Reason, LocalizedText>,
  ): void => {
    for (const [reason, group] of Map.groupBy(notes, (note) => note.reason)) {
      writeStderr(`etcd-ops: ${texts[reason][language]}${COLON[language]}\n${group.map(lineOf).join('')}`);
    }
  };
  process.stdout.write(joinYaml(manifests.map(renderYaml)));
  // Omitted events are only counted, because listing them would hide the other objects.
  const events = omitted.filter(({ object, reason }) => object?.kind === 'Event' && reason === 'generated');
  if (events.length > 0) writeStderr(`etcd-ops: ${omittedEvents(events.length)[language]}\n`);
  printNotes(
    omitted.filter(({ object, reason }) => object?.kind !== 'Event' || reason !== 'generated'),
    OMISSION_HEADINGS,
  );
  printNotes(caveats, CAVEAT_HEADINGS);
  const unreadableKeys = omitted.filter(({ reason }) => reason === 'encrypted' || reason === 'unreadable');
  if (unreadableKeys.length === 0) return;
  throw new EtcdOpsError('UNDELETE_INCOMPLETE', {
    message: {
      en: `The manifests are missing ${formatNumberOf(unreadableKeys.length, 'key')} that could not be read`,
      zh: `manifest 中缺少 ${unreadableKeys.length} 个无法读取的 key`,
    },
    remedy: {
      en: "Pass the API server's encryption keys with --encryption-config, or run undelete without -o yaml.",
      zh: '请用 --encryption-config 给出 API server 的密钥，或在运行 undelete 时去掉 -o yaml。',
    },
  });
}
