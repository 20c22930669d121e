import { LOG_EVENTS, type LogEvents } from '@etcd-ops/service-kit';
import { runbookLink } from './runbook-pages.ts';

const HEAD = `# Log messages and log format

<!-- made by tools/docs/src/write-docs.ts from packages/service-kit/src/log-events -->

etcd-ops writes structured logs to standard error, with one line of JSON per event. Each line has the fields \`level\`, \`time\`, \`name\` (the process), \`event\` and \`msg\`, and [the fields of its event](#fields). \`msg\` says what happened. This page explains the causes and effects of each event, and what to do. Search and count log lines by \`event\`, because the wording of \`msg\` may change. Secrets are never logged.

When \`snapshot\`, \`up\` or \`mirror\` runs in a terminal, it prints short human-readable lines instead, and omits routine events such as each uploaded delta. To see the events with all their fields in a terminal, add \`--verbose\` or \`--log-level\`.
`;

const FIELDS_HEAD = `## Fields

A field is a string unless the list gives its type, and \`?\` marks a field that may be absent. \`error\` is an object with \`message\`, and usually \`code\` and \`remedy\`. Any line may also have \`service\`, \`cluster\` and \`destination\`, and a warning may have \`repeated\`, the number of identical warnings that were suppressed. If an event has its own field \`name\`, that field follows the name of the process, and most JSON parsers keep only the later one.
`;

type Named = readonly [name: string, event: LogEvents[string]];

/** Returns docs/LOGS.md: errors by runbook, warnings by process, all events that need no explanation, then the fields. */
export function logsPage(): string {
  const groups = Object.entries(LOG_EVENTS).map(([who, events]) => ({ who, events: Object.entries(events) }));
  const all = groups.flatMap(({ events }) => events);
  const byRunbook = Map.groupBy(
    all.filter(([, [, , , , runbook]]) => runbook !== undefined),
    ([, [, , , , runbook]]) => runbookLink(runbook!),
  );
  const explained = groups.map(({ who, events }) => ({ who, events: events.filter(needsMeaning) }));
  return [
    HEAD,
    '## Errors, by runbook',
    '',
    ...[...byRunbook].flatMap(([link, events]) => [`- ${link}`, ...eventList(events)]),
    '',
    '## Warnings',
    '',
    ...explained.flatMap(({ who, events }) => [`- ${who}`, ...eventList(events)]),
    '',
    '## Events that need no further explanation',
    '',
    ...groups.map(({ who, events }) => `- ${who}: ${plainNames(events)}`),
    '',
    FIELDS_HEAD,
    ...groups.flatMap(({ who, events }) => [`- ${who}`, ...fieldList(events)]),
    '',
  ].join('\n');
}

function needsMeaning([, [, , , meaning, runbook]]: Named): boolean {
  return meaning !== undefined && runbook === undefined;
}

/** Formats log events as a Markdown list. Events with the same description share an item. */
function eventList(events: readonly Named[]): string[] {
  return [...Map.groupBy(events, ([, [, , , meaning = '']]) => meaning)].map(([meaning, members]) => {
    const isInfo = members.every(([, [level]]) => level === 'info');
    return `  - \`${members.map(([name]) => name).join(', ')}\`${isInfo ? ' (info)' : ''}: ${meaning}`;
  });
}

/** Lists the fields of the events that have any. Events with the same fields share an item. */
function fieldList(events: readonly Named[]): string[] {
  const describe = ([name, type]: [string, string]): string => {
    const base = type.replace('?', '');
    return `${name}${base === type ? '' : '?'}${base === 'string' || base === 'error' ? '' : `: ${base}`}`;
  };
  return [...Map.groupBy(events, ([, [, , fields]]) => Object.entries(fields).map(describe).join(', '))]
    .filter(([fields]) => fields !== '')
    .map(([fields, members]) => `  - \`${members.map(([name]) => name).join(', ')}\`: \`${fields}\``);
}

function plainNames(events: readonly Named[]): string {
  const plain = events.filter(([, [, , , meaning]]) => meaning === undefined);
  return [...Map.groupBy(plain, ([, [level]]) => level)]
    .map(([level, members]) => `${level} \`${members.map(([name]) => name).join(', ')}\``)
    .join('; ');
}
