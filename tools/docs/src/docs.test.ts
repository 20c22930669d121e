import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ERROR_CODES, renderOn } from '@etcd-ops/core';
import { LOG_EVENTS } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { COMMANDS, EXIT_CODES, flagsOf } from '@etcd-ops/cli';
import { commandsPage } from './commands-page.ts';
import { JSON_FIELDS } from './json-fields.ts';
import { declaredMetrics } from './declared-metrics.ts';
import { FAILURE_PAGES, failureTables, withFailureTables } from './failure-table.ts';
import { withMessageTables } from './messages-tables.ts';
import { logsPage } from './logs-page.ts';
import { metricsPage } from './metrics-page.ts';
import { natsFiles, natsSecretNames } from './nats-files.ts';
import { PROBLEM_PAGES, problemsPage } from './problems-page.ts';
import { settingsPage } from './settings-page.ts';

const docs = (name: string): string => readFileSync(join(import.meta.dirname, '..', '..', '..', 'docs', name), 'utf8');
const remedy = 'run: node tools/docs/src/write-docs.ts';

test('docs/COMMANDS.md matches the command definitions', () => {
  expect(docs('COMMANDS.md') === commandsPage(COMMANDS), remedy).toBe(true);
});

test.each(['en', 'zh'] as const)(
  'the page of failures (%s) matches the exit codes and failures in the code',
  (language) => {
    const page = docs(FAILURE_PAGES[language]);
    expect(page === withFailureTables(page, language), remedy).toBe(true);
  },
);

test.each(['en', 'zh'] as const)('the page of problems (%s) matches the problems in the code', (language) => {
  expect(docs(PROBLEM_PAGES[language]) === problemsPage(language), remedy).toBe(true);
});

test('docs/METRICS.md matches the metrics that the services declare, and names each once', () => {
  const page = docs('METRICS.md');
  expect(page === metricsPage(), remedy).toBe(true);
  for (const { name } of declaredMetrics().flatMap(({ metrics }) => metrics)) {
    expect(page.match(new RegExp(`\\b${name}\\b`, 'g')), name).toHaveLength(1);
  }
});

test('docs/LOGS.md matches the table of log events, and names each', () => {
  const page = docs('LOGS.md');
  expect(page === logsPage(), remedy).toBe(true);
  for (const name of Object.values(LOG_EVENTS).flatMap((events) => Object.keys(events))) {
    expect(page, name).toMatch(new RegExp(`^ *- .*[\` ]${name}[\`,]`, 'm'));
  }
});

test('docs/SETTINGS.md describes every variable of the services', () => {
  expect(docs('SETTINGS.md') === settingsPage(), remedy).toBe(true);
  expect(settingsPage()).not.toMatch(/^- `[\w, ]+`(?:: ; default.*)?$/m);
});

test('docs/internals/MESSAGES.md matches the fields and permissions in the code', () => {
  const page = docs('internals/MESSAGES.md');
  expect(page === withMessageTables(page), remedy).toBe(true);
});

test('deploy/nats matches the permissions in the code', () => {
  const found = (name: string): string =>
    readFileSync(join(import.meta.dirname, '..', '..', '..', 'deploy', 'nats', name), 'utf8');
  for (const [name, text] of Object.entries(natsFiles())) expect(found(name) === text, `${name}; ${remedy}`).toBe(true);
  expect(found('../helm/etcd-ops/files/nats-secrets.txt'), remedy).toBe(natsSecretNames());
});

test('every failure has a documented exit code, and a reason and remedy in full sentences', () => {
  for (const [code, { exit, cause, remedy: what }] of Object.entries(ERROR_CODES)) {
    expect(EXIT_CODES, code).toHaveProperty(String(exit));
    expect(cause, code).toMatch(/^([A-Z`]|etcd ).*\.$/);
    expect(renderOn<string>(what), code).toMatch(/^([A-Z`]|etcd ).*\.$/);
    const [, failures = ''] = failureTables().split(`\n## ${exit}: `);
    expect(failures.split('\n## ')[0]).toContain(`\n| \`${code}\``);
  }
});

test('every command that prints data documents its JSON', () => {
  for (const command of COMMANDS) {
    const printsData = flagsOf(command).some(({ name }) => name === 'output');
    expect(command.name in JSON_FIELDS, command.name).toBe(printsData);
  }
});
