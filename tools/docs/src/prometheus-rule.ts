import { stringify } from 'yaml';

const HEAD = `# Made by tools/docs/src/write-docs.ts from deploy/prometheus/alerts.yml. Needs the Prometheus operator.
`;

/** Returns deploy/kubernetes/prometheus-operator/prometheus-rule.yaml: the alert rules in the format of the Prometheus operator. */
export function prometheusRule(alerts: { groups: unknown[] }): string {
  const rule = {
    apiVersion: 'monitoring.coreos.com/v1',
    kind: 'PrometheusRule',
    metadata: { name: 'etcd-ops', labels: { 'app.kubernetes.io/name': 'etcd-ops' } },
    spec: { groups: alerts.groups },
  };
  return HEAD + stringify(rule, { lineWidth: 0, singleQuote: true });
}
