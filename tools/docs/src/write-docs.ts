import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import { COMMANDS } from '@etcd-ops/cli';
import { commandsPage } from './commands-page.ts';
import { dashboardFiles } from './dashboards/dashboard-files.ts';
import { definitionFiles } from './definition-files.ts';
import { FAILURE_PAGES, withFailureTables } from './failure-table.ts';
import { logsPage } from './logs-page.ts';
import { withMessageTables } from './messages-tables.ts';
import { metricsPage } from './metrics-page.ts';
import { natsFiles, natsSecretNames } from './nats-files.ts';
import { PROBLEM_PAGES, problemsPage } from './problems-page.ts';
import { prometheusRule } from './prometheus-rule.ts';
import { settingsPage } from './settings-page.ts';
import { settingsSchemas } from './settings-schemas.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const DOCS = join(ROOT, 'docs');

writeFileSync(join(DOCS, 'COMMANDS.md'), commandsPage(COMMANDS));
for (const language of ['en', 'zh'] as const) {
  const failures = join(DOCS, FAILURE_PAGES[language]);
  writeFileSync(failures, withFailureTables(readFileSync(failures, 'utf8'), language));
  writeFileSync(join(DOCS, PROBLEM_PAGES[language]), problemsPage(language));
}
writeFileSync(join(DOCS, 'METRICS.md'), metricsPage());
writeFileSync(join(DOCS, 'LOGS.md'), logsPage());
writeFileSync(join(DOCS, 'SETTINGS.md'), settingsPage());
const messages = join(DOCS, 'internals', 'MESSAGES.md');
writeFileSync(messages, withMessageTables(readFileSync(messages, 'utf8')));
for (const [name, text] of Object.entries(natsFiles())) writeFileSync(join(ROOT, 'deploy', 'nats', name), text);
writeFileSync(join(ROOT, 'deploy', 'helm', 'etcd-ops', 'files', 'nats-secrets.txt'), natsSecretNames());
for (const [name, text] of Object.entries(dashboardFiles())) {
  const path = join(ROOT, 'deploy', 'grafana', 'dashboards', name);
  // Compare the parsed JSON, so that a file that differs only in formatting is not rewritten.
  if (!isDeepStrictEqual(JSON.parse(readFileSync(path, 'utf8')), JSON.parse(text))) writeFileSync(path, text);
}
for (const [name, schema] of Object.entries(settingsSchemas(COMMANDS))) {
  const path = join(ROOT, 'deploy', 'schemas', name);
  if (!isDeepStrictEqual(JSON.parse(readFileSync(path, 'utf8')), schema)) {
    writeFileSync(path, `${JSON.stringify(schema)}\n`);
  }
}
for (const [name, text] of Object.entries(definitionFiles())) {
  writeFileSync(join(ROOT, 'deploy', 'helm', 'etcd-ops', 'crds', name), text);
}
const alerts = parse(readFileSync(join(ROOT, 'deploy', 'prometheus', 'alerts.yml'), 'utf8')) as { groups: unknown[] };
const rule = join(ROOT, 'deploy', 'kubernetes', 'prometheus-operator', 'prometheus-rule.yaml');
if (!isDeepStrictEqual(parse(readFileSync(rule, 'utf8')), parse(prometheusRule(alerts)))) {
  writeFileSync(rule, prometheusRule(alerts));
}
