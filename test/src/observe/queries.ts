import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

const DEPLOY = join(import.meta.dirname, '..', '..', '..', 'deploy');

/** A Prometheus query. */
export interface Query {
  /** Its source: an alert, or a panel of a dashboard. */
  readonly who: string;
  readonly expr: string;
  /** Labels shown with the result. */
  readonly labels: readonly string[];
}

/** Returns the queries of the alerting and recording rules. */
export function queriesOfAlerts(): Query[] {
  const { groups } = parse(readFileSync(join(DEPLOY, 'prometheus', 'alerts.yml'), 'utf8')) as {
    groups: { rules: { alert?: string; record?: string; expr: string }[] }[];
  };
  return groups
    .flatMap(({ rules }) => rules)
    .map(({ alert, record, expr }) => ({ who: (alert ?? record)!, expr, labels: [] }));
}

/** Returns the series that a query uses, without its conditions on values. */
export function selectorsOf({ expr }: Query): string[] {
  return [...expr.matchAll(/\b(?:etcdops_[a-z_0-9]+|process_[a-z_]+|up)\b(?:\{[^}]*\})?/g)].map(
    ([selector]) => selector,
  );
}

interface Dashboard {
  title: string;
  templating: { list: { type: string; definition?: string }[] };
  panels: { title?: string; targets?: { expr: string; legendFormat?: string }[] }[];
}

const dashboards = (): Dashboard[] => {
  const folder = join(DEPLOY, 'grafana', 'dashboards');
  return readdirSync(folder).map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as Dashboard);
};

/** Returns every query of every panel, with all possible values of its variables. */
export function queriesOfDashboards(): Query[] {
  return dashboards().flatMap(({ title, panels }) =>
    panels.flatMap((panel) =>
      (panel.targets ?? []).map(({ expr, legendFormat = '' }) => ({
        who: `${title}: ${panel.title}`,
        expr: expr.replaceAll(/\$[a-z]+/g, '.*'),
        labels: [...legendFormat.matchAll(/\{\{(\w+)\}\}/g)].map(([, label]) => label!),
      })),
    ),
  );
}

/** Returns the metric and the label from which each variable of a dashboard takes its values. */
export function variablesOfDashboards(): { metric: string; label: string }[] {
  return dashboards()
    .flatMap(({ templating }) => templating.list)
    .filter(({ type }) => type === 'query')
    .map(({ definition }) => {
      const [, metric, label] = /^label_values\((\w+), (\w+)\)$/.exec(definition ?? '')!;
      return { metric: metric!, label: label! };
    });
}
