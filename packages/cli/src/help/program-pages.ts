import { type LocalizedText, twoColumns, type TwoColumnRow, wrap } from '@etcd-ops/texts';
import { type Command, TASKS, type TaskName } from '../options/define-command.ts';
import { type HelpOptions, page, table } from './render-help.ts';
import { TEXTS } from './texts.ts';
import { TOPIC_NAMES, TOPIC_SUMMARIES } from './topic-list.ts';

/** The commands that most people need, grouped by task. */
const FIRST_PAGE: readonly (LocalizedText & { readonly commands: readonly string[] })[] = [
  { en: 'Get started', zh: '开始使用', commands: ['demo', 'init', 'snapshot'] },
  { en: 'Take, show and remove backups', zh: '创建、查看与删除备份', commands: ['backup', 'list', 'gc'] },
  { en: 'Find out what is wrong', zh: '查明问题', commands: ['status', 'ui', 'at'] },
  { en: 'Undo an accident in a running cluster', zh: '在运行中的集群里撤销误操作', commands: ['undelete', 'rollback'] },
  { en: 'Repair or rebuild a cluster', zh: '修复或重建集群', commands: ['recover', 'restore'] },
];

const NEXT_PAGES = [
  {
    command: { en: 'etcd-ops <command> -h', zh: 'etcd-ops <子命令> -h' },
    en: 'examples and common flags',
    zh: '示例与常用参数',
  },
  {
    command: { en: 'etcd-ops help changes', zh: 'etcd-ops help changes' },
    en: 'change the schedule, retention, webhook, keys or store; pause; uninstall',
    zh: '修改备份频率、保留时长、webhook、密钥或存储；暂停；卸载',
  },
  {
    command: { en: 'etcd-ops help all', zh: 'etcd-ops help all' },
    en: 'all commands and topics',
    zh: '全部子命令与主题',
  },
  {
    command: { en: 'etcd-ops help <topic>', zh: 'etcd-ops help <主题>' },
    en: TOPIC_NAMES.join(', '),
    zh: TOPIC_NAMES.join('、'),
  },
] as const;

/** Renders the page of `etcd-ops --help`. `commands` include those of `FIRST_PAGE`. */
export function renderFirstPage(commands: readonly Command[], version: string, options: HelpOptions): string {
  const { language, width } = options;
  const groups = FIRST_PAGE.map((group) => ({
    heading: group[language],
    rows: group.commands.map((name) => ({
      left: name,
      right: commands.find((command) => command.name === name)!.summary[language],
    })),
  }));
  const next = NEXT_PAGES.map((one) => ({ left: one.command[language], right: one[language] }));
  return page([
    wrap(`etcd-ops ${version}: ${TEXTS.tagline[language]}`, width),
    [usageLine(options)],
    ...alignedGroups(groups, width),
    [TEXTS.more[language], ...table(next, { width, leftMax: 24 })],
  ]);
}

/** Renders the page of `etcd-ops help all`. */
export function renderAllCommands(commands: readonly Command[], options: HelpOptions): string {
  const { language, width } = options;
  const tasks = (Object.keys(TASKS) as TaskName[]).map((task) => ({
    heading: TASKS[task][language],
    rows: commands
      .filter((command) => command.task === task)
      .map(({ name, summary }) => ({ left: name, right: summary[language] })),
  }));
  const topics = TOPIC_NAMES.map((name) => ({ left: name, right: TOPIC_SUMMARIES[name][language] }));
  return page([
    [usageLine(options)],
    ...alignedGroups([...tasks, { heading: TEXTS.topics[language], rows: topics }], width),
    wrap(TEXTS.pages[language], width),
  ]);
}

function usageLine({ language }: HelpOptions): string {
  return `${TEXTS.usage[language]}etcd-ops ${TEXTS.command[language]} ${TEXTS.flags[language]}`;
}

/** Renders groups of two-column rows, so that the right column starts at the same position in all groups. */
function alignedGroups(groups: readonly { heading: string; rows: TwoColumnRow[] }[], width: number): string[][] {
  const leftMax = Math.max(...groups.flatMap(({ rows }) => rows.map(({ left }) => left.length)));
  return groups.map(({ heading, rows }) => {
    const padded = rows.map(({ left, right }) => ({ left: left.padEnd(leftMax), right }));
    return [heading, ...twoColumns(padded, { width, leftMax })];
  });
}
