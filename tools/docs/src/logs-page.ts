import { LOG_EVENTS, type LogEvents } from '@etcd-ops/service-kit';
import { runbookLink } from './runbook-pages.ts';

const HEAD = `# Log lines

<!-- made by tools/docs/src/write-docs.ts from packages/service-kit/src/log-events -->

Each event is one line of JSON on standard error: \`level\`, \`time\`, \`name\` (the process), \`event\`, \`msg\`, and fields such as \`cluster\`, \`kind\`, \`taskId\`, \`key\` and \`revision\`. \`msg\` says what happened; below are causes, effects and what to do. Search and count by \`event\`, because sentences may change. Secrets are never logged.

On a terminal, \`snapshot\`, \`up\` and \`mirror\` print short lines for people instead, and leave out routine steps such as each delta. With \`--verbose\` or a \`--log-level\`, they print the events there with all their fields.
`;

type Named = readonly [name: string, event: LogEvents[string]];

/** Returns docs/LOGS.md: errors by runbook, warnings by process, then all events that need no explanation. */
export function logsPage(): string {
  const groups = Object.entries(LOG_EVENTS).map(([who, events]) => ({ who, events: Object.entries(events) }));
  const all = groups.flatMap(({ events }) => events);
  const byRunbook = Map.groupBy(
    all.filter(([, [, , , runbook]]) => runbook !== undefined),
    ([, [, , , runbook]]) => runbookLink(runbook!),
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
    '## Explained by their `msg`',
    '',
    ...groups.map(({ who, events }) => `- ${who}: ${plainNames(events)}`),
    '',
  ].join('\n');
}

function needsMeaning([, [, , meaning, runbook]]: Named): boolean {
  return meaning !== undefined && runbook === undefined;
}

/** Events with the same meaning share an item. */
function eventList(events: readonly Named[]): string[] {
  return [...Map.groupBy(events, ([, [, , meaning = '']]) => meaning)].map(([meaning, members]) => {
    const isInfo = members.every(([, [level]]) => level === 'info');
    return `  - \`${members.map(([name]) => name).join(', ')}\`${isInfo ? ' (info)' : ''}: ${meaning}`;
  });
}

function plainNames(events: readonly Named[]): string {
  const plain = events.filter(([, [, , meaning]]) => meaning === undefined);
  return [...Map.groupBy(plain, ([, [level]]) => level)]
    .map(([level, members]) => `${level} \`${members.map(([name]) => name).join(', ')}\``)
    .join('; ');
}
