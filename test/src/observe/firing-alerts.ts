import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { findBinary, missingBinary, tempDir } from '@etcd-ops/test-kit';
import { stringify } from 'yaml';

const RULES = new URL('../../../deploy/prometheus/alerts.yml', import.meta.url);
/** How far ahead the rules are evaluated. It exceeds the longest `for` (one hour) plus the 15-minute ages that rules compare with. */
const MINUTES = 90;

/** One line of a page of metrics. `labels` is the text between its braces. */
export interface Sample {
  name: string;
  labels: string;
  value: number;
}

/** Source of the format: Prometheus, docs/instrumenting/exposition_formats.md. */
export function parseSamples(page: string): Sample[] {
  return [...page.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)].map(([, name, labels = '', value]) => ({
    name: name!,
    labels,
    value: Number(value),
  }));
}

/**
 * Returns the shipped alerts that would fire at some time in the next 90 minutes if the scraped processes stayed as they are. Each is a
 * name with its labels, such as `EtcdOpsWarning{cluster="prod", id="gap", severity="warning"}`. promtool evaluates the rules.
 */
export async function firingAlerts(targets: readonly (readonly Sample[])[]): Promise<string[]> {
  const promtool = findBinary('promtool');
  if (promtool === undefined) throw new Error(missingBinary('promtool'));
  await using scratch = tempDir('etcd-ops-alerts-');
  const rules = readFileSync(RULES, 'utf8');
  // The clock of promtool starts in 1970, and the metrics have real timestamps.
  writeFileSync(scratch.file('alerts.yml'), rules.replaceAll('time()', `(time() + ${Math.ceil(Date.now() / 1_000)})`));
  const series = targets.flatMap((samples, index) =>
    [{ name: 'up', labels: '', value: 1 }, ...samples]
      .filter(({ name }) => rules.includes(name))
      .map((sample) => ({
        series: `${sample.name}{job="etcd-ops",instance="target-${index}",${sample.labels}}`,
        values: futureValues(sample),
      })),
  );
  // promtool has no query command for test data, but it prints the result of a query that was expected to be empty.
  const query = { expr: `count_over_time(ALERTS{alertstate="firing"}[${MINUTES + 1}m])`, eval_time: `${MINUTES}m` };
  const tests = [{ interval: '1m', input_series: series, promql_expr_test: [query] }];
  writeFileSync(scratch.file('test.yml'), stringify({ rule_files: ['alerts.yml'], evaluation_interval: '1m', tests }));
  const { isEmpty, output } = await new Promise<{ isEmpty: boolean; output: string }>((resolve) => {
    execFile(promtool, ['test', 'rules', scratch.file('test.yml')], (error, stdout, stderr) =>
      resolve({ isEmpty: error === null, output: `${stdout}${stderr}` }),
    );
  });
  const alerts = [...output.matchAll(/\{alertname="(\w+)", alertstate="firing"(?:, )?([^}]*)\}/g)];
  if (!isEmpty && alerts.length === 0) throw new Error(`promtool has failed:\n${output}`);
  return alerts.map(([, name, labels]) => `${name}{${labels}}`).toSorted();
}

/** Returns a value for each minute, in the notation of promtool (Prometheus, docs/configuration/unit_testing_rules.md). */
function futureValues({ name, value }: Sample): string {
  // A counter began at 0 with its process, so all that it has counted falls into the range of `increase` and `rate`.
  if (name.endsWith('_total')) return `0 ${value}+0x${MINUTES}`;
  // A schedule that runs keeps its next time ahead of the clock.
  const step = name === 'etcdops_next_tick_timestamp_seconds' && value > 0 ? 60 : 0;
  return `${value}+${step}x${MINUTES}`;
}
