import type { MirrorFailure } from '@etcd-ops/core';
import type { FailureSentences } from './sentence.ts';

const END_BEFORE = '若要阻止该变更写入目标，可在它之前结束镜像：`etcd-ops mirror promote REVISION`。';

/**
 * Chinese descriptions of failures of `etcd-ops mirror`, keyed by the value `ofMirror` in the error's `facts`. These failures use general
 * error codes, whose usual remedies are about backups and would be misleading for a mirror.
 */
export const MIRROR_ZH: Readonly<Record<string, FailureSentences>> = {
  unknown: {
    what: ({ name }) => `目标中没有名为 ${name} 的镜像`,
    why: '该名称在目标 etcd 中没有同步位置。',
    remedy:
      '请检查 --to-endpoints，以及 --cluster-name 或 --mirror-name；不带 action 的 `etcd-ops mirror` 会新建镜像。',
  },
  paused: {
    what: ({ name }) => `镜像 ${name} 已暂停`,
    why: '暂停期间不会写入最新状态。',
    remedy: '请先运行 `etcd-ops mirror resume`，或用 --revision 或 --time 指定要写入的状态。',
  },
  'checkpoint-gone': {
    what: '镜像的同步位置已消失，镜像已停止',
    why: '其他客户端删除了它，或目标已是另一个集群。',
    remedy: '请检查 --to-endpoints，然后重新启动镜像；若该范围已有数据，需加上 --replace。',
  },
  'skip-passed': {
    what: ({ revision, position }) => `无法跳过 revision ${revision}：目标已到达 ${position}`,
    why: '该变更已写入目标。',
    remedy: '请在源上撤销它（删除用 `etcd-ops undelete`）：镜像随后会跟上。',
  },
  'skip-forked': {
    what: ({ newest }) => `无法跳过：源已开始时间线 ${newest}`,
    why: '镜像通过复制某个状态进入新的时间线，该状态可能已包含此变更。',
    remedy: `有备份时可以跳过新时间线上的单个 revision，\`etcd-ops history\` 可查看它们。${END_BEFORE}`,
  },
  'skip-no-timeline': {
    what: ({ timeline, newest }) => `源没有时间线 ${timeline}：已知最新的是 ${newest}`,
    why: '@ 之后的数字表示时间线。',
    remedy: '请只给出 `etcd-ops history` 显示的 revision。',
  },
  'skip-not-stored': {
    what: ({ newest }) => `源已开始时间线 ${newest}，但它还没有全量备份`,
    why: '目前无法确定能否跳过该变更。',
    remedy: (_, say) => `请运行 \`etcd-ops mirror pause\`，待 ${say.command('list')} 显示该时间线后重试。`,
  },
  'skip-not-replayed': {
    what: '无法跳过：镜像无法获取逐条的变更',
    why: '镜像只能复制之后的某个状态，其中已包含此变更。',
    remedy: `请在源上撤销它（删除用 \`etcd-ops undelete\`）。${END_BEFORE}`,
  },
  'skips-too-many': {
    what: ({ count }) => `一个镜像最多保存 ${count} 个尚未生效的跳过请求`,
    why: '所有跳过请求保存在目标的同一个 key 中。',
    remedy: '请用 --deletions-below 按前缀跳过删除。',
  },
  pattern: {
    what: ({ prefix }) => `没有以 "${prefix}" 开头的 key`,
    why: '前缀是 key 的开头，不支持通配符。',
    remedy: ({ flag, plain }) => `请写 ${flag} ${plain}。`,
  },
  'end-passed': {
    what: ({ revision, position }) => `镜像已到达 revision ${position}，晚于 ${revision}`,
    why: '提升不会回退目标。',
    remedy: '如需更早的状态，请运行 `etcd-ops mirror --from-repository --revision N --replace`。',
  },
  'end-in-future': {
    what: '所给的时间尚未到来',
    why: '只能在已经过去的时间点结束镜像。',
    remedy: '请给出已经过去的时间；不给时间则为最新状态。',
  },
  'time-not-stored': {
    what: ({ end }) => `镜像未被提升：备份止于 revision ${end}`,
    why: '所给时间之前的变更可能尚未上传。',
    remedy: ({ end }) =>
      `请排除 \`etcd-ops status\` 报告的问题后重试。若不需要这些变更，请运行 \`etcd-ops mirror promote ${end}\`。`,
  },
  'end-without-backups': {
    what: '此镜像不读取备份，无法按时间或名称提升',
    why: '只有备份记录了时间、名称与 revision 的对应关系。',
    remedy: '请给出 revision：`etcd-ops mirror promote 184467`。',
  },
  'end-not-stored': {
    what: '备份无法使镜像到达指定的结束位置',
    why: '该 revision 尚未写入备份，或已被清理。',
    remedy: '请在下次备份之后重试，或改用其他 revision；`etcd-ops mirror resume` 可撤回该请求。',
  },
  'end-not-reached': {
    what: ({ position }) => `镜像未能在 --wait 指定的时间内到达结束位置，目前位于 revision ${position}`,
    why: '镜像没有运行、仍在追赶，或无法访问源。',
    remedy: ({ position }) =>
      `运行中的镜像到达后即被提升；若没有镜像在运行，请加上 --from-repository。若源已丢失，可用 \`etcd-ops mirror promote ${position}\` 在当前位置结束。\`etcd-ops mirror resume\` 可撤回该请求。`,
  },
  mixed: {
    what: '镜像正处于两个状态之间',
    why: '复制尚未完成，或较大的事务只写入了一部分。',
    remedy: '请在 `mirror status` 显示“跟随中”之后再比较。',
  },
  differs: {
    what: ({ count }) => `目标有 ${count} 个 key 与源不一致`,
    why: '其他客户端写入过这些 key，或相应的变更已被跳过。',
    remedy:
      '`etcd-ops mirror compare --repair` 使镜像重新写入它们；除非加上 --replace，否则会保留 `mirror skip` 保住的 key。',
  },
  'position-compacted': {
    what: ({ position }) => `源已压缩目标所在的 revision ${position}`,
    why: '镜像已停止或暂停，时间超过了源保留历史的时长。',
    remedy: '请启动或恢复镜像，待其重新跟随后再比较。',
  },
  'copy-compacted': {
    what: '镜像尚未读完，源就已多次压缩了正在复制的 revision',
    why: '复制所需的时间超过了源保留历史的时长。',
    remedy: '请在首次复制完成之前降低源的压缩频率，或去掉 --from-cluster，改从备份复制。',
  },
} satisfies Record<MirrorFailure, FailureSentences>;
