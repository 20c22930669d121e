import type { Language } from './language.ts';

type Groups = readonly string[];
type Translation = readonly [wording: RegExp, zh: (...groups: Groups) => string];

/** Details of other sentences. They end with the names of objects and the original reasons, which stay as they are. */
const DETAILS: readonly Translation[] = [
  [
    /^timeline (\S+) has rows up to revision (\S+), but no full that can be used(.*)$/,
    (timeline, revision, rest) => `时间线 ${timeline} 的数据已到 revision ${revision}，但没有可用的全量备份${rest}`,
  ],
  [
    /^objects that reach revision (\S+) cannot be used(.*)$/,
    (revision, rest) => `直到 revision ${revision} 的对象无法使用${rest}`,
  ],
  [
    /^revisions (\S+) to (\S+) are missing, though deltas behind them reach (\d+)(.*)$/,
    (first, last, reached, rest) => `缺少 revision ${first} 至 ${last}，其后的增量备份已到 ${reached}${rest}`,
  ],
  [/^it differs from the deltas before it: (.*)$/, (rest) => `它与之前的增量备份不一致：${rest}`],
  [/^it differs from the full (.+?): (.*)$/, (full, rest) => `它与全量备份 ${full} 不一致：${rest}`],
  [/^(.+) and (\d+) more$/, (key, others) => `${key} 等 ${Number(others) + 1} 个对象`],
];

const WARNINGS: readonly Translation[] = [
  [
    /^(\S+) of the objects that this needs are marked for removal, (.+) among them: pin the revision if it is to stay\.$/,
    (count, key) => `所需的对象中有 ${count} 个已标记为待删除，包括 ${key}：如需保留该 revision，请用 pin 固定。`,
  ],
  [/^(.+?) is damaged and was not used: (.+)$/s, (key, problem) => `${key} 已损坏，未使用：${problem}`],
  [/^(.+?) was not used: (.+)\.$/, (key, reason) => `未使用 ${detail(key)}：${detail(reason)}。`],
  [
    /^IN DOUBT: this plan needs (.+?), and (.+)\. `verify --prove` tells more\.$/,
    (key, reason) => `存疑：该计划需要 ${detail(key)}，但${detail(reason)}。详见 \`verify --prove\`。`,
  ],
  [/^More was captured than this: (.+)\.$/, (later) => `备份中还有更新的内容：${detail(later)}。`],
  [
    /^Timeline (.+) holds a revision (\S+) too; this is that of timeline (\S+), the newest\.$/,
    (others, revision, timeline) =>
      `时间线 ${others} 也有 revision ${revision}；此处为最新的时间线 ${timeline} 中的那个。`,
  ],
  [
    /^The full of revision (\S+) is cut at (\S+): leases that ended between them are unknown, auth is that of (\S+)\.$/,
    (full, revision, auth) =>
      `revision ${full} 的全量备份截取到 ${revision}：其间结束的租约未知，用户与权限为 ${auth} 时的状态。`,
  ],
  [
    /^Timeline (\S+) has begun, but holds nothing yet: this is the end of timeline (\S+)\.$/,
    (newer, timeline) => `时间线 ${newer} 已开始，但尚无内容：这是时间线 ${timeline} 的末尾。`,
  ],
  [
    /^Timeline (\S+) had begun by then, but holds nothing known to be that old: this is timeline (\S+)\.$/,
    (newer, timeline) => `当时时间线 ${newer} 已开始，但其中没有已知早于该时间的内容：这是时间线 ${timeline}。`,
  ],
  [
    /^The times inside of (.+) are encrypted: with --identity-file, this time may mean a later revision\.$/,
    (key) => `${key} 中的时间已加密：加上 --identity-file 后，该时间可能对应更晚的 revision。`,
  ],
  [
    /^The time of the revisions (\S+) to (\S+) is known only to lie between (\S+) and (\S+): this is the state before all of them\.$/,
    (first, last, from, to) =>
      `revision ${first} 至 ${last} 的确切时间未知，只知道在 ${from} 与 ${to} 之间：这是它们全部写入之前的状态。`,
  ],
  [
    /^(\S+) is later than the last capture, at (\S+): this is the state at that capture; later changes are not in the backups\.$/,
    (time, last) => `${time} 晚于最后一次备份（${last}）：这是该次备份时的状态；之后的更改不在备份中。`,
  ],
  [
    /^(\S+) leases were dropped: keys that had one of them will not expire\.$/,
    (count) => `已丢弃 ${count} 个租约：原先绑定它们的 key 不会过期。`,
  ],
  [
    /^\D*(\d+)\D* in no backup: (\S+) s were assumed, and their keys expire after that unless a client keeps the lease alive\. --lease-unknown-ttl sets another time\.$/,
    (count, seconds) =>
      `备份中没有 ${count} 个租约的 TTL：按 ${seconds} 秒处理，届时若没有客户端续期，其 key 就会过期。可用 --lease-unknown-ttl 另行设置。`,
  ],
  [
    /^The backup holds the alarm (.+): the new cluster refuses writes, and \/health fails, until `etcdctl alarm disarm`\. --clear-alarms removes the alarms\.$/,
    (names) =>
      `备份中有告警 ${names.replaceAll(' and ', '、')}：执行 \`etcdctl alarm disarm\` 之前，新集群拒绝写入，/health 也会失败。--clear-alarms 可清除告警。`,
  ],
  [
    /^(\S+) of its objects had been marked for removal; a garbage collection that runs just now may have counted on that\. Run `list` in a minute to check that the revision is still restorable\.$/,
    (count) =>
      `其中 ${count} 个对象此前已标记为待删除，正在进行的清理可能仍会删除它们。请在一分钟后运行 \`list\`，确认该 revision 仍可恢复。`,
  ],
  [
    /^Every other member must get the same revision: (.+), also if there are newer backups by then\.$/,
    (ask) => `其他成员都必须恢复到相同的 revision：${ask}，即使届时已有更新的备份。`,
  ],
  [
    /^These are backups of (.+): their folder was copied or renamed to (.+)\.$/,
    (former, cluster) => `这些是 ${former} 的备份：其目录被复制或改名为 ${cluster}。`,
  ],
];

/** Returns a warning about a restore point in a language; unchanged if its wording is not known, such as that of a newer restorer. */
export function warningIn(language: Language, warning: string): string {
  return language === 'zh' ? translate(warning, WARNINGS) : warning;
}

function detail(text: string): string {
  return translate(text, DETAILS);
}

function translate(text: string, translations: readonly Translation[]): string {
  for (const [wording, zh] of translations) {
    const found = wording.exec(text);
    if (found !== null) return zh(...found.slice(1));
  }
  return text;
}
