import { formatBytes, type Language, type LocalizedText } from '@etcd-ops/texts';
import { EVENTS_ZH } from './log-events/events-zh.ts';
import type { LogEventName } from './log-events/index-of-events.ts';

type LogRecord = Readonly<Record<string, unknown>>;
type Sentence = (record: LogRecord) => LocalizedText | undefined;

/** The routine events that terminals do not show. If a routine step fails, the failure is a separate event, which is always shown. */
const ROUTINE: ReadonlySet<string> = new Set<LogEventName>([
  'service-started',
  'service-stopped',
  'health-served',
  'task-dispatched',
  'task-started',
  'task-done',
  'full-requested',
  'timeline-followed',
  'edge-proved',
  'merged',
]);
/** The fields that only programs need to identify a record. Terminals do not show them. */
const IDENTIFIERS = new Set(['level', 'time', 'name', 'service', 'msg', 'event', 'cluster', 'task', 'taskId', 'tick']);
const LEVELS: Readonly<Record<string, LocalizedText>> = {
  warn: { en: 'Warning: ', zh: '警告：' },
  error: { en: 'Error: ', zh: '错误：' },
  fatal: { en: 'Error: ', zh: '错误：' },
};
const REMEDY_LABEL = { en: 'do: ', zh: '处理：' };
const NAMES_MAX = 5;

/** Sentences for the events that occur in every run. Any other event is shown with its message and its fields. */
const SENTENCES: Readonly<Record<string, Sentence>> = {
  'backing-up': ({ clusters, endpoints, httpPort }) => {
    const [what, port] = [shortList(endpoints ?? clusters), String(httpPort)];
    return {
      en: `Backing up ${what}, with metrics on port ${port}. \`etcd-ops status\` shows the state of the backups, and Ctrl-C stops the daemon.`,
      zh: `正在备份 ${what}，指标端口为 ${port}。\`etcd-ops status\` 可查看状态，Ctrl-C 停止。`,
    };
  },
  'cluster-added': () => ({ en: 'The cluster was added to this daemon.', zh: '已加入本守护进程。' }),
  'default-storage': ({ fullsBytes }) => {
    const size = typeof fullsBytes === 'number' ? formatBytes(fullsBytes) : undefined;
    return {
      en: `The defaults keep 240 uncompressed full snapshots${size === undefined ? '' : `, which take at least ${size}`}. \`--preset recommended\` stores far less.`,
      zh: `默认设置会保留 240 个未压缩的全量备份${size === undefined ? '' : `，至少占用 ${size}`}。--preset recommended 占用的空间少得多。`,
    };
  },
  'history-begun': ({ cause, revision }) =>
    cause === 'first'
      ? { en: `The backups begin at revision ${String(revision)}.`, zh: `备份从 revision ${String(revision)} 开始。` }
      : undefined,
  'full-stored': ({ revision, bytes }) => ({
    en: `Stored a full snapshot of revision ${String(revision)}, ${formatBytes(Number(bytes))}.`,
    zh: `已保存 revision ${String(revision)} 的全量备份，${formatBytes(Number(bytes))}。`,
  }),
  'draining-last-delta': () => ({
    en: 'Stopping after the last changes are stored. A second Ctrl-C stops the daemon at once.',
    zh: '保存最后的变更后停止。再按一次 Ctrl-C 可立即停止。',
  }),
  'last-delta-stored': () => ({ en: 'The last changes are stored.', zh: '最后的变更已保存。' }),
} satisfies Partial<Record<LogEventName, Sentence>>;

/** Formats a log record for a terminal, in the time zone of this host. Returns an empty string for a routine event. */
export function formatForTerminal(record: LogRecord, language: Language): string {
  const { event, level, cluster, time, msg } = record;
  if (level === 'info' && ROUTINE.has(String(event))) return '';
  const timeOfDay = new Date(String(time)).toTimeString().slice(0, 8);
  const lineStart = `${timeOfDay} ${LEVELS[String(level)]?.[language] ?? ''}${typeof cluster === 'string' ? `${cluster}: ` : ''}`;
  const sentence = SENTENCES[String(event)]?.(record);
  if (sentence !== undefined) return `${lineStart}${sentence[language]}\n`;
  const facts = Object.entries(record)
    .filter(([key]) => !IDENTIFIERS.has(key) && key !== 'error')
    .map(([key, value]) => `${key} ${typeof value === 'string' ? value : JSON.stringify(value)}`);
  // Add the event's name to a translated message. Users need the name to find the event in the manual, which lists only names and English
  // messages.
  const translated = EVENTS_ZH[String(event)];
  const message = { en: String(msg), zh: translated === undefined ? String(msg) : `${translated} [${String(event)}]` };
  const firstLine = `${lineStart}${message[language]}${facts.length === 0 ? '' : ` (${facts.join(', ')})`}`;
  // Further lines are indented by the width of the time.
  return `${[firstLine, ...errorLines(record['error'], language)].join('\n         ')}\n`;
}

/** Formats an error. The stack trace is shown only for a bug, because a bug report needs it. */
function errorLines(error: unknown, language: Language): string[] {
  if (typeof error !== 'object' || error === null) return [];
  const { message, remedy, stack, cause, code } = error as LogRecord;
  const causeText = (cause as LogRecord | undefined)?.['message'];
  const description = typeof stack === 'string' && code === undefined ? stack.split('\n') : [message, causeText];
  const lines = [...description, typeof remedy === 'string' ? `${REMEDY_LABEL[language]}${remedy}` : undefined];
  return lines.filter((line) => typeof line === 'string');
}

function shortList(names: unknown): string {
  const all = [names].flat().map(String);
  return [...all.slice(0, NAMES_MAX), ...(all.length > NAMES_MAX ? ['...'] : [])].join(', ');
}
