import { EtcdOpsError } from '@etcd-ops/core';
import { HOW_TO_MEASURE } from '@etcd-ops/health';
import { formatBytes, type LocalizedText } from '@etcd-ops/texts';
import type { MemberView } from './cluster-view.ts';
import type { DiskShortage } from './disk-space.ts';
import { defragFaultOf } from './etcd-faults.ts';

/** Why a scheduled defragmentation could harm a member. */
export type MemberRisk = { name: string } & (
  | { kind: 'unknown' | 'corrupts' | 'crashes'; version: string }
  | { kind: 'unmeasurable'; path: string }
  | ({ kind: 'no-room' } & DiskShortage)
);

/** Returns why a member may be defragmented only at the user's request, or undefined if a scheduled run may defragment it. */
export function findRisk({ name, status, disk }: MemberView): MemberRisk | undefined {
  const version = status?.version ?? '';
  const fault = defragFaultOf(version);
  if (fault === 'unknown' || fault === 'corrupts') return { name, kind: fault, version };
  if (disk?.kind === 'unmeasurable') return { name, kind: 'unmeasurable', path: disk.path };
  // Neither a guessed directory nor the disk of another member shows that this member's copy fits.
  return fault === 'crashes' && disk?.kind !== 'measured' ? { name, kind: fault, version } : undefined;
}

/** Returns the error for a scheduled run that skipped members. It names each of them with its reason, and is not retriable. */
export function skippedAsRisky(risks: readonly MemberRisk[], soFar: string): EtcdOpsError {
  const groups = [...Map.groupBy(risks, (risk) => reasonOf(risk).en).values()].map((group) => ({
    names: group.map(({ name }) => name),
    reason: reasonOf(group[0]!),
  }));
  const en = groups.map(({ names, reason }) => `${names.join(', ')}, because ${reason.en}`).join('; and ');
  const zh = groups.map(({ names, reason }) => `${names.join('、')}，因为${reason.zh}`).join('；还跳过了 ');
  const fixes = [...new Set(risks.map(({ kind }) => FIXES[kind]))];
  return new EtcdOpsError('DEFRAG_REFUSED', {
    message: {
      en: `The scheduled defragmentation skipped ${en}; ${soFar}`,
      zh: `定时碎片整理跳过了 ${zh}`,
    },
    remedy: (say) => ({
      en: `${fixes.map((fix) => fix.en).join(' ')} Until then, check that each disk can hold a second copy of the database, and run ${say.command('recover', 'space', '--defragment')}.`,
      zh: `${fixes.map((fix) => fix.zh).join('')}在此之前，请确认每个磁盘都放得下数据库的第二份副本，再运行 ${say.command('recover', 'space', '--defragment')}。`,
    }),
    isFinal: true,
  });
}

const UPGRADE: LocalizedText = {
  en: 'Upgrade etcd to 3.4.35, 3.5.17 or a later release.',
  zh: '请把 etcd 升级到 3.4.35、3.5.17 或更新的正式版本。',
};

const FIXES: Record<MemberRisk['kind'], LocalizedText> = {
  unknown: UPGRADE,
  corrupts: UPGRADE,
  crashes: UPGRADE,
  unmeasurable: HOW_TO_MEASURE,
  'no-room': { en: 'Free up disk space on that host.', zh: '请在该主机上腾出空间。' },
};

function reasonOf(risk: MemberRisk): LocalizedText {
  switch (risk.kind) {
    case 'unmeasurable':
      return {
        en: `the free space on its disk at ${risk.path} cannot be measured`,
        zh: `无法测量其磁盘 ${risk.path} 的可用空间`,
      };
    case 'crashes':
      return {
        en: `etcd ${risk.version} crashes if its disk fills up, and the free space cannot be measured from here`,
        zh: ` etcd ${risk.version} 会在磁盘写满时崩溃，而从这里无法测量其可用空间`,
      };
    case 'corrupts':
      return {
        en: `an interrupted defragmentation can corrupt the data of etcd ${risk.version}`,
        zh: `碎片整理一旦中断，就可能损坏 etcd ${risk.version} 的数据`,
      };
    case 'unknown':
      return {
        en: `it is unknown whether etcd ${JSON.stringify(risk.version)} defragments safely`,
        zh: `不知道 etcd ${JSON.stringify(risk.version)} 的碎片整理是否安全`,
      };
    case 'no-room':
      return {
        en: `the host of ${risk.measured} has only ${formatBytes(risk.freeBytes)} free at ${risk.path}`,
        zh: ` ${risk.measured} 的主机在 ${risk.path} 只剩 ${formatBytes(risk.freeBytes)}`,
      };
  }
}
